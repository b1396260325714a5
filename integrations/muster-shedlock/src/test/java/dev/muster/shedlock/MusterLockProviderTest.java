// SPDX-License-Identifier: Apache-2.0
package dev.muster.shedlock;

import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.LockHolder;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Reason;
import dev.muster.junit.MusterExtension;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockAssert;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockExtender;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.KeepAliveLockProvider;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What ShedLock documents for lock providers, with two hosts of an application. */
@Timeout(60)
final class MusterLockProviderTest {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final Duration SHORT = Duration.ofMillis(300);

    private static final Duration SHORTEST_LEASE = Duration.ofSeconds(1);

    private static final AtomicInteger TASKS = new AtomicInteger();

    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    /** Locks outlive their test. */
    private final String report = "report-" + TASKS.incrementAndGet();

    private final MusterClient otherClient = MusterClient.connect(muster.endpoint());
    private final MusterLockProvider provider = new MusterLockProvider(muster.client(), "billing");
    private final MusterLockProvider otherHost = new MusterLockProvider(otherClient, "billing");

    @AfterEach
    void close() {
        otherClient.close();
    }

    private static LockConfiguration task(String name, Duration atMost, Duration atLeast) {
        return new LockConfiguration(ClockProvider.now(), name, atMost, atLeast);
    }

    private LockConfiguration report() {
        return report(LONG, ZERO);
    }

    private LockConfiguration report(Duration atMost, Duration atLeast) {
        return task(report, atMost, atLeast);
    }

    private static SimpleLock acquire(LockProvider from, LockConfiguration configuration) {
        Optional<SimpleLock> lock = from.lock(configuration);
        assertThat(lock).isPresent();
        return lock.get();
    }

    /** Repeats an attempt whose lock was over before the registry had confirmed it, as on a busy machine. */
    private static SimpleLock acquireInTime(Callable<Optional<SimpleLock>> attempt) {
        return await().ignoreExceptionsMatching(failure ->
                        failure.getCause() instanceof MusterException cause && cause.reason() == Reason.LEASE_UNKNOWN)
                .until(attempt, Optional::isPresent)
                .orElseThrow();
    }

    private void takeAway() {
        otherClient.writeDirect(Change.deregister(new InstanceKey("locks", "billing." + report, "holder")));
    }

    private boolean isLocked() {
        return otherClient.locks().map(LockHolder::lock).anyMatch(("billing." + report)::equals);
    }

    @Test
    void taskIsLockedOnAllHostsUntilItEnds() {
        for (int i = 0; i < 5; i++) {
            SimpleLock lock = acquire(provider, report());

            assertThat(provider.lock(report())).isEmpty();
            assertThat(otherHost.lock(report())).isEmpty();
            lock.unlock();
            acquire(otherHost, report()).unlock();
        }
    }

    @Test
    void otherTasksAndOtherApplicationsAreIndependent() {
        acquire(provider, report());

        acquire(provider, task("reports of customer #7 / EU", LONG, ZERO));
        acquire(new MusterLockProvider(muster.client(), "shipping"), report());
        acquire(new MusterLockProvider(muster.client(), "test.billing"), report());
    }

    @Test
    void impossibleNameOfAnApplicationIsRefusedAtOnce() {
        assertThatThrownBy(() -> new MusterLockProvider(otherClient, "my app"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("my app");
    }

    @Test
    void lockEndsAfterItsLongestTimeAlthoughTheTaskRuns() {
        SimpleLock lock = acquireInTime(() -> provider.lock(report(SHORT, ZERO)));

        await().until(() -> !isLocked());
        SimpleLock next = acquire(otherHost, report());
        lock.unlock();
        assertThat(isLocked()).as("the late release does not end the next lock").isTrue();
        next.unlock();
    }

    @Test
    void lockStaysForItsShortestTimeAlsoWhenTheHostIsStopped() {
        acquire(otherHost, report(LONG, Duration.ofMinutes(4))).unlock();
        otherClient.close();

        assertThat(provider.lock(report())).isEmpty();
    }

    @Test
    void interruptedThreadSetsTheShortestTime() {
        SimpleLock lock = acquire(provider, report(LONG, Duration.ofMinutes(4)));

        Thread.currentThread().interrupt();
        try {
            lock.unlock();
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }

        assertThat(isLocked()).isTrue();
    }

    @Tag("integration")
    @Tag("timed")
    @Test
    void lockOfAStoppedHostEndsAfterItsShortestTime() {
        Duration atLeast = Duration.ofSeconds(3);
        // The shortest time begins between these two.
        long requested = System.nanoTime();
        SimpleLock lock = acquire(otherHost, report(LONG, atLeast));
        long acquired = System.nanoTime();

        lock.unlock();
        otherClient.close();

        await().until(() -> provider.lock(report()).isPresent());
        long free = System.nanoTime();
        assertThat(Duration.ofNanos(free - requested)).isGreaterThanOrEqualTo(atLeast.minusMillis(100));
        assertThat(Duration.ofNanos(free - acquired)).isLessThanOrEqualTo(atLeast.plusSeconds(5));
    }

    @Test
    void tasksOfManyThreadsNeverOverlap() {
        LockingTaskExecutor executor = new DefaultLockingTaskExecutor(provider);
        LockingTaskExecutor otherExecutor = new DefaultLockingTaskExecutor(otherHost);
        AtomicInteger counter = new AtomicInteger();

        List<CompletableFuture<Void>> threads = IntStream.range(0, 4)
                .mapToObj(thread -> CompletableFuture.runAsync(
                        () -> {
                            for (int[] done = new int[1]; done[0] < 5; ) {
                                (thread % 2 == 0 ? executor : otherExecutor)
                                        .executeWithLock(
                                                (Runnable) () -> {
                                                    LockAssert.assertLocked();
                                                    int before = counter.get();
                                                    LockSupport.parkNanos(100_000);
                                                    counter.set(before + 1);
                                                    done[0]++;
                                                },
                                                report());
                                LockSupport.parkNanos(5_000_000);
                            }
                        },
                        work -> new Thread(work).start()))
                .toList();

        threads.forEach(CompletableFuture::join);
        assertThat(counter).hasValue(20);
    }

    @Test
    void extendedLockOutlivesItsFirstTime() {
        SimpleLock extended = acquireInTime(() -> provider.lock(report(SHORTEST_LEASE, ZERO))
                .flatMap(lock -> lock.extend(LONG, ZERO))
                .flatMap(again -> again.extend(LONG, ZERO)));

        await().during(SHORTEST_LEASE.plusMillis(500)).until(this::isLocked);
        extended.unlock();
        assertThat(isLocked()).isFalse();
    }

    @Test
    void extensionAppliesToTheShortestTimeToo() {
        SimpleLock extended =
                acquire(provider, report()).extend(LONG, Duration.ofMinutes(4)).orElseThrow();

        extended.unlock();

        assertThat(isLocked()).isTrue();
    }

    @Test
    void endedLockCannotBeExtended() {
        SimpleLock lock = acquireInTime(() -> provider.lock(report(SHORT, ZERO)));
        await().until(() -> !isLocked());

        assertThat(lock.extend(LONG, ZERO)).isEmpty();
        assertThat(isLocked()).isFalse();
    }

    @Test
    void lockThatWasTakenAwayCannotBeExtendedAndWaitsForItsTask() {
        SimpleLock lock = acquire(provider, report());
        takeAway();

        assertThat(lock.extend(LONG, ZERO)).isEmpty();
        assertThat(otherHost.lock(report())).isEmpty();
    }

    @Test
    void lockThatWasTakenAwayIsFreeWhenItsTaskEnds() {
        SimpleLock lock = acquire(provider, report(LONG, LONG));
        takeAway();
        assertThat(otherHost.lock(report())).isEmpty();

        lock.unlock();

        acquire(otherHost, report()).unlock();
    }

    @Test
    void usedLockCannotBeUsedAgain() {
        SimpleLock released = acquire(provider, report());
        released.unlock();
        SimpleLock extended = acquire(provider, report());
        SimpleLock current = extended.extend(LONG, ZERO).orElseThrow();

        for (SimpleLock used : List.of(released, extended)) {
            assertThatThrownBy(used::unlock).isInstanceOf(IllegalStateException.class);
            assertThatThrownBy(() -> used.extend(LONG, ZERO)).isInstanceOf(IllegalStateException.class);
        }
        assertThat(isLocked()).isTrue();
        current.unlock();
    }

    @Test
    void runningTaskExtendsItsLock() {
        new DefaultLockingTaskExecutor(provider)
                .executeWithLock(
                        (Runnable) () -> {
                            LockExtender.extendActiveLock(LONG, ZERO);
                            assertThat(isLocked()).isTrue();
                        },
                        report(Duration.ofMinutes(1), ZERO));

        assertThat(isLocked()).isFalse();
    }

    @Test
    void lockCanBeKeptAlive() {
        ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
        SimpleLock lock = acquire(new KeepAliveLockProvider(provider, scheduler), report());

        assertThat(otherHost.lock(report())).isEmpty();
        lock.unlock();
        assertThat(isLocked()).isFalse();
        scheduler.shutdownNow();
    }

    @Test
    void registryThatDoesNotAnswerIsNoLockOfAnotherHost() {
        try (MusterClient impatient = MusterClient.builder()
                .endpoints(muster.endpoint())
                .requestTimeout(Duration.ofSeconds(1))
                .connect()) {
            MusterLockProvider unavailable = new MusterLockProvider(impatient, "billing");
            muster.stop();

            assertThatThrownBy(() -> unavailable.lock(report()))
                    .isInstanceOf(LockException.class)
                    .hasMessageContaining(report);
        }
    }
}
