// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal;

import static dev.muster.client.internal.Outcomes.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.Consistency;
import dev.muster.client.LookupQuery;
import dev.muster.v1.Header;
import dev.muster.v1.LookupResponse;
import dev.muster.v1.RegisterResponse;
import dev.muster.v1.StatusResponse;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls that have time for only one attempt, while the first of two nodes hangs. */
@Timeout(60)
final class SilentNodeTest {
    private static final Change REGISTER = Change.register(TestClient.instance("a"));

    private final FakeNode silent = new FakeNode();
    private final FakeNode other = new FakeNode();
    private final TestClient muster = TestClient.withoutDiscovery(TestClient.LONG_TIMEOUT, silent, other);
    private final CompletableFuture<Void> over = new CompletableFuture<>();

    @BeforeEach
    void hang() {
        silent.status = request -> {
            throw staySilent();
        };
        silent.register = request -> {
            throw staySilent();
        };
        silent.lookup = request -> {
            throw staySilent();
        };
    }

    @AfterEach
    void close() {
        over.complete(null);
        muster.close();
        silent.close();
        other.close();
    }

    private RuntimeException staySilent() {
        over.join();
        return Status.UNAVAILABLE.asRuntimeException();
    }

    private void waitAtTheSilentNode(Duration time) {
        await().pollInterval(Duration.ofMillis(5)).until(() -> muster.calls.unanswered(silent.address()) > 0);
        muster.loop.advance(time);
    }

    @Test
    void directWriteGoesToANodeThatAnswers() {
        AtomicInteger probes = new AtomicInteger();
        other.status = request -> {
            probes.incrementAndGet();
            return StatusResponse.newBuilder()
                    .setHeader(Header.newBuilder().setEpochId(1).setEpochOrdinal(1))
                    .build();
        };
        other.register =
                request -> RegisterResponse.newBuilder().setIncarnation(5).build();
        var first = muster.client.writeDirectAsync(REGISTER);
        var second = muster.client.writeDirectAsync(REGISTER);

        waitAtTheSilentNode(Duration.ofMillis(500));

        assertThat(done(first).incarnation()).isEqualTo(5);
        done(second);
        muster.client.writeDirect(REGISTER);
        assertThat(probes)
                .as("a node that has just answered is not asked again")
                .hasValue(1);
    }

    @Test
    void lookupWithAShortTimeoutAlsoAsksAnotherNode() {
        other.lookup = request -> LookupResponse.newBuilder().setKnown(true).build();
        var found = muster.client.lookupAsync(LookupQuery.of("payments")
                .consistency(Consistency.bounded(Duration.ofSeconds(1)))
                .timeout(Duration.ofSeconds(1)));

        waitAtTheSilentNode(Duration.ofMillis(400));

        assertThat(done(found).known()).isTrue();
        assertThat(muster.calls.unanswered(silent.address()))
                .as("the first attempt has not timed out")
                .isPositive();
    }
}
