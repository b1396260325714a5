// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock.legacy;

import static dev.muster.client.internal.Outcomes.done;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.MusterLock;
import dev.muster.client.internal.lock.hold.HeldLock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Locks while a listener of the application does not return. */
final class SlowListenerTest extends LockFixture {
    private final CompletableFuture<Void> listenersReturn = new CompletableFuture<>();

    SlowListenerTest() {
        super(1);
    }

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
        stream.snapshot(stream.subscription().getWatch(), FakeRegistry.FIRST_REVISION);
        done(blocked);
    }

    @Test
    void holderLearnsThatItsLockWasTakenAway() {
        HeldLock lock = acquire(BILLING);
        blockTheCallbackThread();

        stream.snapshot(watch, 9);

        done(lost);
        assertThat(lock.isHeld()).isFalse();
    }

    @Test
    void waiterLearnsThatTheLockIsFree() {
        registry.giveToAnotherProcess();
        CompletableFuture<MusterLock> acquired = muster.client.lockAsync(BILLING.maxWait(Duration.ofMinutes(1)));
        showHolders("holder");
        blockTheCallbackThread();
        pass(Duration.ofMillis(100), 1);

        registry.takeAway();
        stream.delta(watch, FakeRegistry.FIRST_REVISION, 7, List.of(), List.of("holder"));

        assertThat(done(acquired).isHeld()).isTrue();
    }

    @Test
    void listenerOfALossDoesNotWaitForAnother() {
        HeldLock lock = acquire(BILLING);
        CompletableFuture<Void> second = new CompletableFuture<>();
        var unusedFirst = lock.onLost(listenersReturn::join);
        var unusedSecond = lock.onLost(() -> second.complete(null));

        stream.snapshot(watch, 9);

        done(second);
        assertThat(listenersReturn).isNotDone();
    }

    @Test
    void renewalConfirmsTheRegistrationAndNotOnlyTheLease() {
        HeldLock lock = acquire(BILLING);
        registry.giveToAnotherProcess();

        pass(TTL.dividedBy(6), 1);

        assertThat(lock.isHeld()).isFalse();
        done(lost);
    }
}
