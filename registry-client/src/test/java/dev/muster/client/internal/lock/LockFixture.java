// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import static dev.muster.client.internal.Outcomes.done;
import static org.awaitility.Awaitility.await;

import dev.muster.client.LockRequest;
import dev.muster.client.MusterLock;
import dev.muster.client.internal.TestClient;
import dev.muster.v1.Reason;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;

/** A client with a manual clock, and two scripted nodes. The client begins at the first one. */
@Timeout(60)
abstract class LockFixture {
    static final Duration TTL = Duration.ofSeconds(12);
    static final Duration RENEWAL = TTL.dividedBy(6);
    static final Duration MARGIN = TTL.dividedBy(3);
    static final Duration HOUR = Duration.ofHours(1);
    static final LockRequest BILLING = LockRequest.of("billing").ttl(TTL);

    /** The longest time for which a race waits before it asks the next node. */
    static final Duration PATIENCE = Duration.ofMillis(500);

    /** More tasks of the event loop than lie between an answer and the next call. */
    private static final int TASKS = 20;

    final ScriptedNode node = new ScriptedNode();
    final ScriptedNode other = new ScriptedNode();
    final TestClient muster = TestClient.withoutDiscovery(TestClient.LONG_TIMEOUT, node.fake, other.fake);
    final CompletableFuture<Void> lost = new CompletableFuture<>();

    @AfterEach
    void close() {
        muster.loop.run(muster.client::close);
        muster.loop.advance(Duration.ZERO);
        muster.close();
        node.fake.close();
        other.fake.close();
    }

    /** Acquires the free lock. Its loss completes {@link #lost}. */
    HeldLock acquire(LockRequest request) {
        CompletableFuture<MusterLock> acquired = muster.client.lockAsync(request);
        node.grant(node.nextAcquire(), request.ttl());
        HeldLock lock = (HeldLock) done(acquired);
        var unused = lock.onLost(() -> lost.complete(null));
        settle(0);
        return lock;
    }

    /** Advances the clock to the next renewal of a lock with a long ttl, and confirms it. No other call may be open. */
    void renew(Duration ttl) {
        muster.loop.advance(GrantedHold.LONGEST_INTERVAL);
        node.confirm(node.nextRenewal(), ttl);
        settle(0);
    }

    /** Advances the clock to the next renewal, and refuses it. */
    void takeAway() {
        muster.loop.advance(GrantedHold.LONGEST_INTERVAL);
        node.nextRenewal().refuse(Reason.REASON_NOT_FOUND);
    }

    /** Waits until the client has acted on all answers, and has exactly this number of calls open. */
    void settle(int open) {
        until(() -> {
            for (int task = 0; task < TASKS; task++) {
                muster.loop.run(() -> {});
                if (openCalls() != open) {
                    return false;
                }
            }
            return true;
        });
    }

    /** Closes the client on a thread of its own, because that blocks. */
    CompletableFuture<Void> closeClient() {
        return CompletableFuture.runAsync(muster.client::close, task -> new Thread(task).start());
    }

    /** The calls that the client has begun, and whose end it has not received. */
    int openCalls() {
        return muster.calls.unanswered(node.fake.address()) + muster.calls.unanswered(other.fake.address());
    }

    static void until(Callable<Boolean> condition) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .until(condition);
    }
}
