// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class HealthCheckTest {
    private static final int INTERVAL = 5;

    private boolean answers = true;
    private boolean mayRest = true;
    private int attempts;
    private final HealthCheck check = new HealthCheck("no answer", this::attempt, () -> mayRest ? INTERVAL : 1);

    @Test
    void stableCheckRestsOnlyWhileItMay() {
        assertThat(attemptsIn(HealthCheck.THRESHOLD)).isEqualTo(HealthCheck.THRESHOLD);
        assertThat(attemptsIn(10 * INTERVAL)).isEqualTo(10);
        mayRest = false;
        assertThat(attemptsIn(10)).isEqualTo(10);
    }

    @Test
    void restingCheckFindsAFailureAndNeedsRealSuccessesToRecover() {
        attemptsIn(HealthCheck.THRESHOLD + 1);
        answers = false;
        attemptsIn(INTERVAL + HealthCheck.THRESHOLD);
        assertThat(check.isFailing()).isTrue();

        answers = true;
        assertThat(attemptsIn(HealthCheck.THRESHOLD)).isEqualTo(HealthCheck.THRESHOLD);
        assertThat(check.isStable()).isFalse();
    }

    @Test
    void servedCallsReplaceTheAttemptsForAsLongAsTheyLast() {
        AtomicBoolean serves = new AtomicBoolean(true);
        check.provenBy(serves::get);
        answers = false;

        assertThat(attemptsIn(2 * HealthCheck.THRESHOLD)).isZero();
        assertThat(check.isStable()).isTrue();

        serves.set(false);
        attemptsIn(HealthCheck.THRESHOLD + 1);
        assertThat(check.isFailing()).isTrue();
    }

    private CompletableFuture<?> attempt() {
        attempts++;
        return answers
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(new IllegalStateException("refused"));
    }

    private int attemptsIn(int runs) {
        attempts = 0;
        for (int i = 0; i < runs; i++) {
            check.run();
        }
        return attempts;
    }
}
