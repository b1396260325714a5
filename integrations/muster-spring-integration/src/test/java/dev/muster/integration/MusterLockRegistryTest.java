// SPDX-License-Identifier: Apache-2.0
package dev.muster.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.LockHolder;
import dev.muster.client.MusterClient;
import dev.muster.junit.MusterExtension;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What Spring Integration documents for lock registries, with two processes of an application. */
@Timeout(60)
// Justification: a failed test needs no lock any more, its registry and threads end.
@SuppressWarnings("LockNotBeforeTry")
final class MusterLockRegistryTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    private final MusterClient otherClient = MusterClient.connect(muster.endpoint());
    private final MusterLockRegistry registry = new MusterLockRegistry(muster.client(), "billing");
    private final MusterLockRegistry otherProcess = new MusterLockRegistry(otherClient, "billing");
    private final Lock lock = registry.obtain("group-7");
    private final Lock otherLock = otherProcess.obtain("group-7");
    private final ExecutorService otherThread = Executors.newSingleThreadExecutor();

    @AfterEach
    void close() {
        otherThread.shutdownNow();
        otherClient.close();
    }

    private boolean inOtherThread(Callable<Boolean> work) throws Exception {
        return otherThread.submit(work).get(20, TimeUnit.SECONDS);
    }

    private List<String> heldLocks() {
        return otherClient.locks().map(LockHolder::lock).toList();
    }

    /** Acquires the lock, ends it as an operator does, and waits until its holder knows. Frequent renewals tell it soon. */
    private Lock acquireAndLose() {
        MusterLockRegistry renewing = new MusterLockRegistry(muster.client(), "billing", Duration.ofSeconds(3));
        Lock lost = renewing.obtain("group-7");
        lost.lock();
        otherClient.writeDirect(Change.deregister(new InstanceKey("locks", "billing.group-7", "holder")));
        await().pollInSameThread()
                .atMost(SOON)
                .untilAsserted(() -> assertThatThrownBy(() -> renewing.renewLock("group-7"))
                        .isInstanceOf(IllegalStateException.class));
        return lost;
    }

    @Test
    void aLockThatStaysHeldDoesNotKeepTheUnusedOnesInMemory() {
        lock.lock();
        Lock unused = registry.obtain("unused");

        for (int key = 0; key < MusterLockRegistry.CAPACITY; key++) {
            registry.obtain("key-" + key);
        }

        assertThat(registry.obtain("unused")).isNotSameAs(unused);
        assertThat(registry.obtain("group-7")).isSameAs(lock);
        lock.unlock();
    }

    @Test
    void lockExcludesOtherThreadsAndProcessesUntilItIsReleased() throws Exception {
        lock.lock();

        assertThat(heldLocks()).containsExactly("billing.group-7");
        assertThat(inOtherThread(lock::tryLock)).isFalse();
        assertThat(inOtherThread(() -> lock.tryLock(100, TimeUnit.MILLISECONDS)))
                .isFalse();
        assertThat(otherLock.tryLock()).isFalse();
        assertThat(otherLock.tryLock(100, TimeUnit.MILLISECONDS)).isFalse();
        lock.unlock();

        assertThat(heldLocks()).isEmpty();
        assertThat(otherLock.tryLock()).isTrue();
        otherLock.unlock();
    }

    @Test
    void waitingThreadAndWaitingProcessGetTheLockWhenItIsReleased() throws Exception {
        for (Lock waiting : List.of(lock, otherLock)) {
            lock.lockInterruptibly();
            Future<Boolean> next = otherThread.submit(() -> {
                waiting.lock();
                waiting.unlock();
                return waiting.tryLock(20, TimeUnit.SECONDS);
            });
            assertThatThrownBy(() -> next.get(200, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);

            lock.unlock();

            assertThat(next.get(20, TimeUnit.SECONDS)).isTrue();
            otherThread.submit(waiting::unlock).get(20, TimeUnit.SECONDS);
        }
    }

    @Test
    void locksWithDifferentKeysAreIndependent() {
        Lock other = registry.obtain("group 8 / EU");

        assertThat(registry.obtain("group-7")).isSameAs(lock).isNotSameAs(other);
        lock.lock();
        other.lock();
        assertThat(new MusterLockRegistry(otherClient, "shipping")
                        .obtain("group-7")
                        .tryLock())
                .isTrue();
        other.unlock();
        lock.unlock();
    }

    @Test
    void lockIsReentrantInItsThread() throws Exception {
        lock.lock();
        lock.lockInterruptibly();
        assertThat(lock.tryLock()).isTrue();
        assertThat(lock.tryLock(1, TimeUnit.SECONDS)).isTrue();

        for (int i = 0; i < 3; i++) {
            lock.unlock();
            assertThat(otherLock.tryLock()).isFalse();
        }
        lock.unlock();
        assertThat(otherLock.tryLock()).isTrue();
        otherLock.unlock();
    }

    @Test
    void onlyTheThreadThatHoldsTheLockCanReleaseAndRenewIt() throws Exception {
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
        lock.lock();

        Future<?> refused = otherThread.submit(() -> {
            assertThatThrownBy(lock::unlock)
                    .isInstanceOf(IllegalMonitorStateException.class)
                    .hasMessageContaining("own");
            assertThatThrownBy(() -> registry.renewLock("group-7")).isInstanceOf(IllegalMonitorStateException.class);
            assertThatThrownBy(() -> registry.token("group-7")).isInstanceOf(IllegalMonitorStateException.class);
        });
        refused.get(20, TimeUnit.SECONDS);

        registry.renewLock("group-7");
        registry.renewLock("group-7", Duration.ofHours(1));
        assertThat(otherLock.tryLock()).isFalse();
        lock.unlock();
    }

    @Test
    void waitingThreadCanBeInterrupted() throws Exception {
        otherLock.lock();

        Thread.currentThread().interrupt();
        assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
        Thread waiting = Thread.currentThread();
        Future<?> interruption = otherThread.submit(() -> {
            await().until(() -> waiting.getState() == Thread.State.TIMED_WAITING);
            waiting.interrupt();
        });
        assertThatThrownBy(() -> lock.tryLock(20, TimeUnit.SECONDS)).isInstanceOf(InterruptedException.class);
        interruption.get(20, TimeUnit.SECONDS);

        otherLock.unlock();
        assertThat(inOtherThread(lock::tryLock))
                .as("the interrupted attempts have ended")
                .isTrue();
    }

    @Test
    void lockWithoutInterruptionIsAcquiredAndTheThreadStaysInterrupted() {
        Thread.currentThread().interrupt();

        lock.lock();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(otherLock.tryLock()).isFalse();
        lock.unlock();
    }

    @Test
    void releaseOfALostLockFails() {
        Lock lost = acquireAndLose();

        assertThatThrownBy(lost::unlock)
                .isInstanceOf(ConcurrentModificationException.class)
                .hasMessageContaining("billing.group-7 was lost");

        assertThat(lost.tryLock()).isTrue();
        lost.unlock();
    }

    @Test
    void threadThatAsksAgainLearnsThatItsLockIsLost() throws Exception {
        Lock lost = acquireAndLose();

        assertThat(lost.tryLock()).isFalse();

        assertThatThrownBy(lost::unlock).isInstanceOf(IllegalMonitorStateException.class);
        assertThat(inOtherThread(lost::tryLock))
                .as("other threads are not blocked")
                .isTrue();
    }

    @Test
    void nestedLockFailsIfTheLockIsLost() {
        Lock lost = acquireAndLose();

        assertThatThrownBy(lost::lock).isInstanceOf(ConcurrentModificationException.class);
        assertThat(lost.tryLock()).isTrue();
        lost.unlock();
    }

    @Test
    void tasksRunUnderTheLockOrTimeOut() throws Exception {
        assertThat(registry.<Boolean, RuntimeException>executeLocked("group-7", () -> otherLock.tryLock()))
                .isFalse();
        otherLock.lock();

        assertThatThrownBy(() -> registry.executeLocked("group-7", Duration.ofMillis(100), () -> {
                    throw new AssertionError("runs without the lock");
                }))
                .isInstanceOf(TimeoutException.class);
        otherLock.unlock();
    }

    @Test
    void eachHolderHasAHigherToken() {
        lock.lock();
        long first = registry.token("group-7");
        lock.unlock();
        otherLock.lock();

        assertThat(otherProcess.token("group-7")).isGreaterThan(first);
        otherLock.unlock();
    }

    @Test
    void unusedLocksAreForgottenAndHeldOnesAreNot() {
        Lock unused = registry.obtain("unused");
        lock.lock();

        registry.expireUnusedOlderThan(Duration.ofHours(1).toMillis());
        assertThat(registry.obtain("unused")).isSameAs(unused);
        registry.expireUnusedOlderThan(0);

        assertThat(registry.obtain("unused")).isNotSameAs(unused);
        assertThat(registry.obtain("group-7")).isSameAs(lock);
        lock.unlock();
    }

    @Test
    void forgottenLockIsTheSameLockAsTheNextOneWithItsKey() {
        registry.expireUnusedOlderThan(0);

        lock.lock();

        assertThat(registry.token("group-7")).isPositive();
        Lock next = registry.obtain("group-7");
        assertThat(next.tryLock()).isTrue();
        next.unlock();
        lock.unlock();
        assertThat(heldLocks()).isEmpty();
    }

    @Test
    void interruptedThreadAcquiresAFreeLockAndReleasesIt() {
        Thread.currentThread().interrupt();
        try {
            for (int i = 0; i < 5; i++) {
                assertThat(lock.tryLock()).isTrue();
                lock.unlock();
                assertThat(otherLock.tryLock()).isTrue();
                otherLock.unlock();
            }
            assertThat(Thread.currentThread().isInterrupted()).isTrue();
        } finally {
            Thread.interrupted();
        }
    }

    @Test
    void prefixSeparatesTwoSystems() {
        lock.lock();

        Lock ofTest = new MusterLockRegistry(otherClient, "test.billing").obtain("group-7");

        assertThat(ofTest.tryLock()).isTrue();
        assertThat(heldLocks()).containsExactly("billing.group-7", "test.billing.group-7");
        ofTest.unlock();
        lock.unlock();
    }

    @Test
    void keysHaveToBeStringsAndConditionsDoNotExist() {
        assertThatThrownBy(() -> registry.obtain(new Object()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("expected: a string");
        assertThatThrownBy(lock::newCondition).isInstanceOf(UnsupportedOperationException.class);
    }

    @Tag("integration")
    @Tag("timed")
    @Test
    void attemptWithATimeEndsInTimeWhileTheRegistryIsDown() throws Exception {
        muster.stop();
        long begin = System.nanoTime();

        assertThat(lock.tryLock(300, TimeUnit.MILLISECONDS)).isFalse();

        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(3));
    }
}
