// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock.legacy;

import static dev.muster.client.internal.Outcomes.done;
import static org.awaitility.Awaitility.await;

import dev.muster.client.LockRequest;
import dev.muster.client.MusterLock;
import dev.muster.client.internal.FakeNode;
import dev.muster.client.internal.FakeWatch;
import dev.muster.client.internal.TestClient;
import dev.muster.client.internal.lock.hold.HeldLock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;

/** A client with a manual clock, and the nodes of a registry with one lock. The client begins at the first node. */
@Timeout(60)
abstract class LockFixture {
    static final Duration TTL = Duration.ofSeconds(30);
    static final LockRequest BILLING = LockRequest.of("billing").ttl(TTL);

    /** More tasks of the event loop than lie between an answer and the next call. */
    private static final int TASKS = 20;

    final FakeRegistry registry = new FakeRegistry(FakeWatch.EPOCH, 1);
    final List<LockNode> nodes;
    final LockNode node;
    final TestClient muster;
    final CompletableFuture<Void> lost = new CompletableFuture<>();
    FakeWatch stream;
    long watch;

    LockFixture(int nodeCount) {
        nodes = Stream.generate(() -> new LockNode(registry)).limit(nodeCount).toList();
        node = nodes.get(0);
        muster = TestClient.withoutDiscovery(
                TestClient.LONG_TIMEOUT, nodes.stream().map(each -> each.fake).toArray(FakeNode[]::new));
    }

    @AfterEach
    void close() {
        nodes.forEach(LockNode::close);
        muster.close();
    }

    /** Acquires the free lock. Its loss completes {@link #lost}. */
    HeldLock acquire(LockRequest request) {
        CompletableFuture<MusterLock> acquired = muster.client.lockAsync(request);
        showHolders();
        HeldLock lock = (HeldLock) done(acquired);
        var unused = lock.onLost(() -> lost.complete(null));
        settle();
        return lock;
    }

    /** Sends the first list of the client's view. */
    void showHolders(String... ids) {
        stream = node.fake.nextWatch();
        stream.answerHello();
        watch = stream.subscription().getWatch();
        stream.snapshot(watch, FakeRegistry.FIRST_REVISION, ids);
    }

    /** Waits until the client has acted on the answers of all nodes except these. */
    void settle(LockNode... silent) {
        List<String> answering = nodes.stream()
                .filter(each -> !List.of(silent).contains(each))
                .map(each -> each.fake.address())
                .toList();
        until(() -> IntStream.range(0, TASKS).allMatch(task -> {
            muster.loop.run(() -> {});
            return answering.stream().allMatch(address -> muster.calls.unanswered(address) == 0);
        }));
    }

    /** Advances the clock in steps, in each of which all nodes except these answer. */
    void pass(Duration time, int steps, LockNode... silent) {
        settle(silent);
        for (int i = 0; i < steps; i++) {
            muster.loop.advance(time.dividedBy(steps));
            settle(silent);
        }
    }

    static void until(Callable<Boolean> condition) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .until(condition);
    }
}
