// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.access;

import dev.muster.v1.Error;
import dev.muster.v1.Reason;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;

/**
 * Limits the rate at which one caller sends requests. After a pause, a caller may send the requests of one second at once.
 * Thread-safe.
 *
 * <p>The memory is fixed: callers are assigned to slots by a hash of their name. Two callers in the same slot share one rate,
 * which is improbable, because there are far more slots than callers of a cluster.
 */
public final class RequestRateLimiter {
    private static final int SLOTS = 1 << 14;
    private static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(1);
    /**
     * How far a caller can get ahead of its rate beyond the permitted burst, as the time that the excess requests would
     * take at that rate. It is also the longest wait before a caller that has stopped may send again.
     */
    private static final long MAX_EXCESS_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final int perSecond;
    private final LongSupplier clockNanos;
    private final Runnable onExceeded;
    private final long start;

    /** For each slot, the time since the start at which all its requests would have been sent at the permitted rate. */
    private final AtomicLongArray sentAt = new AtomicLongArray(SLOTS);

    /** {@code perSecond} is the permitted rate of one caller; {@code clockNanos} never goes backwards. */
    public RequestRateLimiter(int perSecond, LongSupplier clockNanos, Runnable onExceeded) {
        this.perSecond = perSecond;
        this.clockNanos = clockNanos;
        this.onExceeded = onExceeded;
        this.start = clockNanos.getAsLong();
    }

    /** Counts one request if the caller is within its rate. Otherwise returns how long the caller has to wait. */
    Duration tryAdd(String caller) {
        return add(caller, 1, false);
    }

    /** Returns the error for a caller that has to wait. */
    Error exceededBy(String caller, Duration wait) {
        int millis = Math.toIntExact(wait.toMillis() + 1);
        return Error.newBuilder()
                .setReason(Reason.REASON_LIMIT)
                .setMessage(caller + " sends more than " + perSecond
                        + " requests per second; nothing was executed; try again in " + millis + " ms")
                .setRetryAfterMillis(millis)
                .build();
    }

    /** Counts requests that are executed in any case. Returns how long the caller has to wait before the next one. */
    public Duration add(String caller, int requests) {
        return add(caller, requests, true);
    }

    private Duration add(String caller, int requests, boolean always) {
        int slot = slot(caller);
        long now = clockNanos.getAsLong() - start;
        long cost = requests * TimeUnit.SECONDS.toNanos(1) / perSecond;
        while (true) {
            long before = sentAt.get(slot);
            long after = Math.max(before, now) + cost;
            long excess = after - now - BURST_NANOS;
            if (excess > 0 && !always) {
                onExceeded.run();
                return Duration.ofNanos(excess);
            }
            if (sentAt.compareAndSet(slot, before, Math.min(after, now + BURST_NANOS + MAX_EXCESS_NANOS))) {
                if (excess > 0) {
                    onExceeded.run();
                }
                return Duration.ofNanos(Math.max(0, Math.min(excess, MAX_EXCESS_NANOS)));
            }
        }
    }

    private static int slot(String caller) {
        int hash = caller.hashCode();
        return (hash ^ (hash >>> 14)) & (SLOTS - 1);
    }
}
