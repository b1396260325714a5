// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.ServiceInstance;
import dev.muster.client.WriteResult;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Sends registrations at a fixed rate without waiting for answers. This is the load that an isolated leader has to
 * handle. Records all outcomes. Thread-safe.
 */
public final class SteadyWrites implements AutoCloseable {
    private static final AtomicInteger NUMBERS = new AtomicInteger();
    private static final int SERVICES = 16;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "steady-writes");
        thread.setDaemon(true);
        return thread;
    });
    private final int number = NUMBERS.incrementAndGet();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final MusterClient client;
    private final WriteOutcomes outcomes;
    private int count;

    private SteadyWrites(MusterClient client, WriteOutcomes outcomes) {
        this.client = client;
        this.outcomes = outcomes;
    }

    static SteadyWrites start(MusterClient client, WriteOutcomes outcomes, int perSecond) {
        SteadyWrites writes = new SteadyWrites(client, outcomes);
        var _ = writes.clock.scheduleAtFixedRate(
                writes::write, 0, TimeUnit.SECONDS.toNanos(1) / perSecond, TimeUnit.NANOSECONDS);
        return writes;
    }

    /** Waits until this many further writes are acknowledged. */
    public SteadyWrites awaitMore(int writes) {
        int target = outcomes.acknowledged() + writes;
        await(writes + " further acknowledged writes")
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> outcomes.acknowledged() >= target);
        return this;
    }

    /** Sends no further writes and waits until all outcomes are known. Idempotent. */
    public void stop() {
        close();
        await("all writes have an answer")
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(() -> clock.isTerminated() && inFlight.get() == 0);
    }

    @Override
    public void close() {
        clock.shutdown();
    }

    private void write() {
        count++;
        InstanceKey key = InstanceKey.of("load-" + count % SERVICES, "s" + number + "-" + count);
        long start = System.nanoTime();
        inFlight.incrementAndGet();
        var _ = client.writeAsync(Change.register(ServiceInstance.of(key).endpoint("grpc", "10.0.0.1", 8080)))
                .whenComplete((result, failure) -> {
                    recordOutcome(key, start, result, failure);
                    inFlight.decrementAndGet();
                });
    }

    private void recordOutcome(InstanceKey key, long start, @Nullable WriteResult result, @Nullable Throwable failure) {
        if (result != null) {
            outcomes.registered(key, start, result.position().revision());
        } else if (isRefusal(failure)) {
            outcomes.refused(key);
        } else {
            outcomes.unknown(key);
        }
    }

    private static boolean isRefusal(@Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof MusterException refusal && refusal.fate() == Fate.NOT_APPLIED;
    }
}
