// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import static dev.muster.client.internal.Outcomes.done;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Locks while a listener of the application does not return. */
final class SlowListenerTest extends LockFixture {
    private final CompletableFuture<Void> listenersReturn = new CompletableFuture<>();

    @AfterEach
    void endListeners() {
        listenersReturn.complete(null);
    }

    private void blockTheCallbackThread() {
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        var unused = muster.client.view("orders").onChange(list -> {
            blocked.complete(null);
            listenersReturn.join();
        });
        var stream = node.fake.nextWatch();
        stream.answerHello();
        stream.snapshot(stream.subscription().getWatch(), 1);
        done(blocked);
    }

    @Test
    void holderLearnsThatItsLockWasTakenAway() {
        HeldLock lock = acquire(BILLING);
        blockTheCallbackThread();

        takeAway();

        done(lost);
        assertThat(lock.isHeld()).isFalse();
    }

    @Test
    void listenerOfALossDoesNotWaitForAnother() {
        HeldLock lock = acquire(BILLING);
        CompletableFuture<Void> second = new CompletableFuture<>();
        var unusedFirst = lock.onLost(listenersReturn::join);
        var unusedSecond = lock.onLost(() -> second.complete(null));

        takeAway();

        done(second);
        assertThat(listenersReturn).isNotDone();
    }
}
