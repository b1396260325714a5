// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal;

import static dev.muster.client.internal.Outcomes.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Registration;
import dev.muster.client.ServiceView;
import dev.muster.client.internal.routing.RoutingTimeouts;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Problems follow from the clock. In these tests it advances while no timer of the client runs. */
@Timeout(60)
final class OverdueTest {
    private final FakeNode node = new FakeNode();
    private final TestClient muster = TestClient.withoutDiscovery(node);

    @AfterEach
    void close() {
        muster.close();
        node.close();
    }

    @Test
    void missingRenewalIsAProblemBeforeTheLeaseCanEnd() {
        CompletableFuture<Registration> registering = muster.client.registerAsync(TestClient.instance("p1"));
        FakeSession stream = node.nextSession();
        stream.answerHello(11);
        stream.accept(stream.request(), 5);
        Registration registration = done(registering);

        muster.loop.skip(TestClient.TTL.minusSeconds(1));
        assertThat(registration.problem()).isEmpty();
        assertThat(muster.client.problem()).isEmpty();

        muster.loop.skip(Duration.ofMillis(500));
        assertThat(registration.problem().orElseThrow()).hasMessageContaining("has not renewed the session for 8 s");
        assertThat(muster.client.problem().orElseThrow()).hasMessageContaining("has not renewed the session for 8 s");

        muster.loop.advance(Duration.ZERO);
        await().until(() ->
                registration.problem().isEmpty() && muster.client.problem().isEmpty());
    }

    @Test
    void unconfirmedViewIsAProblem() {
        ServiceView view = muster.client.view("payments");
        FakeWatch stream = node.nextWatch();
        stream.answerHello();
        stream.snapshot(stream.subscription().getWatch(), 10, "a");
        done(view.ready());
        muster.loop.run(() -> {});

        muster.loop.skip(RoutingTimeouts.STALE_VIEW.minusMillis(1));
        assertThat(view.problem()).isEmpty();
        assertThat(muster.client.problem()).isEmpty();

        muster.loop.skip(Duration.ofMillis(1));
        assertThat(view.problem().orElseThrow())
                .hasMessageContaining("has not confirmed the list of payments for 12 s");
        assertThat(muster.client.problem().orElseThrow()).hasMessageContaining("has not confirmed the views for 12 s");

        stream.progress(11);
        await().until(() -> view.problem().isEmpty() && muster.client.problem().isEmpty());
    }

    @Test
    void clientWithoutStreamsHasNoProblem() {
        muster.loop.skip(Duration.ofHours(1));

        assertThat(muster.client.problem()).isEmpty();
    }
}
