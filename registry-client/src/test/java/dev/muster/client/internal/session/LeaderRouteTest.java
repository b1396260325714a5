// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.internal.loop.ManualEventLoop;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LeaderRouteTest {
    private final ManualEventLoop loop = new ManualEventLoop();
    private final LeaderRoute route = new LeaderRoute(loop, new Random(1));

    @AfterEach
    void close() {
        loop.close();
    }

    @Test
    void sessionMovesAtOnceAfterAChangeOfTheLeader() {
        route.streamEnded();
        loop.advance(LeaderRoute.OUTAGE.minusMillis(1));

        assertThat(route.redirects(true)).isTrue();
    }

    @Test
    void sessionStaysForAWhileAfterAnOutageOfSeveralAttempts() {
        for (int attempt = 0; attempt < 4; attempt++) {
            route.streamEnded();
            loop.advance(LeaderRoute.OUTAGE.dividedBy(4));
        }

        assertThat(route.redirects(true)).isFalse();
        assertThat(route.isOutage()).isFalse();
        loop.advance(LeaderRoute.MIN_STAY.minusMillis(1));
        assertThat(route.mayMove()).isFalse();
        loop.advance(LeaderRoute.MAX_STAY);
        assertThat(route.mayMove()).isTrue();
    }
}
