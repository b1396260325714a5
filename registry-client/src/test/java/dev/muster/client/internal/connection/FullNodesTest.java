// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import static dev.muster.client.internal.Outcomes.done;
import static dev.muster.client.internal.Outcomes.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.LookupQuery;
import dev.muster.client.LookupResult;
import dev.muster.client.MusterException;
import dev.muster.client.internal.FakeNode;
import dev.muster.client.internal.TestClient;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.status.ErrorStatus;
import dev.muster.v1.Error;
import dev.muster.v1.LookupResponse;
import dev.muster.v1.Reason;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls at nodes that have no memory. */
@Timeout(60)
final class FullNodesTest {
    private static final LookupQuery QUERY = LookupQuery.of("payments");
    private static final Duration PAUSE = Duration.ofMillis(FakeNode.FULL.getRetryAfterMillis());

    private final List<FakeNode> asked = new CopyOnWriteArrayList<>();
    private final FakeNode home = new FakeNode();
    private final FakeNode second = new FakeNode();
    private final FakeNode third = new FakeNode();
    private final TestClient muster = TestClient.withoutDiscovery(TestClient.LONG_TIMEOUT, home, second, third);

    @AfterEach
    void close() {
        muster.close();
        home.close();
        second.close();
        third.close();
    }

    @Test
    void callGoesOnAtTheOtherNodesAndTheHomeStays() {
        refuse(FakeNode.FULL, home);
        refuse(ErrorMapper.error(Reason.REASON_UNAVAILABLE, "no leader"), second);
        serve(third);

        done(muster.client.lookupAsync(QUERY));
        serve(home);
        done(muster.client.lookupAsync(QUERY));

        assertThat(asked).containsExactly(home, second, third, home);
    }

    @Test
    void eachFullNodeIsAskedOncePerPauseUntilTheTimeout() {
        refuse(FakeNode.FULL, home, second, third);

        CompletableFuture<LookupResult> lookup = muster.client.lookupAsync(QUERY);
        awaitRefusals(3);
        for (int round = 2; !lookup.isDone(); round++) {
            muster.loop.advance(PAUSE);
            awaitRefusals(3 * round);
        }

        assertThat(failure(lookup).reason()).isEqualTo(MusterException.Reason.LIMIT);
        assertThat(asked).hasSize(3 * (int) TestClient.LONG_TIMEOUT.dividedBy(PAUSE));
    }

    @Test
    void refusalThatAllNodesWouldGiveIsRepeatedAtTheSameNode() {
        refuse(FakeNode.FULL.toBuilder().clearTryAnotherNode().build(), home, second, third);

        CompletableFuture<LookupResult> lookup = muster.client.lookupAsync(QUERY);
        awaitRefusals(1);
        serve(home);
        muster.loop.advance(PAUSE);

        done(lookup);
        assertThat(asked).containsExactly(home, home);
    }

    /** A lookup with a short timeout is hedged after a quarter of it. */
    @Test
    void hedgedCallGoesOnAtOnce() {
        refuse(FakeNode.FULL, home, second, third);
        CompletableFuture<LookupResult> lookup = muster.client.lookupAsync(QUERY.timeout(PAUSE));
        awaitRefusals(3);

        serve(third);
        muster.loop.advance(PAUSE.dividedBy(4));

        assertThat(done(lookup).known()).isTrue();
    }

    private void awaitRefusals(int count) {
        await().pollInterval(Duration.ofMillis(2)).until(() -> asked.size() >= count);
        muster.advanceAndAwaitAnswers(Duration.ZERO, 0);
        assertThat(asked).hasSize(count);
    }

    private void refuse(Error error, FakeNode... nodes) {
        for (FakeNode node : nodes) {
            node.lookup = request -> {
                asked.add(node);
                throw ErrorStatus.of(error);
            };
        }
    }

    private void serve(FakeNode node) {
        node.lookup = request -> {
            asked.add(node);
            return LookupResponse.newBuilder().setKnown(true).build();
        };
    }
}
