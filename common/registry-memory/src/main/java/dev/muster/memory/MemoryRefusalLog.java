// SPDX-License-Identifier: Apache-2.0
package dev.muster.memory;

import com.google.common.base.Throwables;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts and logs refused memory reservations and failed buffer allocations. The log is the only place where an operator sees them: a
 * refused connection gets no error, and Netty reports a failed allocation only to the affected call. Each kind of message is throttled.
 * Thread-safe.
 */
public final class MemoryRefusalLog {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryRefusalLog.class);
    private static final long LOG_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int NAMED_EVICTIONS_PER_INTERVAL = 5;

    private final LongSupplier nanos;

    // This object guards the following fields.

    private final Map<BudgetCategory, Long> refusals = new EnumMap<>(BudgetCategory.class);
    private long failedAllocations;
    private long lastRefusal;
    private long nextWarning;
    private long nextError;
    private long evictionsSince;
    private int namedEvictions;

    MemoryRefusalLog(LongSupplier nanos) {
        this.nanos = nanos;
        this.nextWarning = nanos.getAsLong();
        this.nextError = nextWarning;
    }

    synchronized void onRefusal(BudgetCategory use, Supplier<String> reason) {
        refusals.merge(use, 1L, Long::sum);
        long now = nanos.getAsLong();
        lastRefusal = now;
        if (now - nextWarning >= 0) {
            nextWarning = now + LOG_INTERVAL_NANOS;
            LOG.warn(
                    "the memory for {} is used up, so further ones wait or are refused: {}; if this lasts, raise"
                            + " MUSTER_HEAP",
                    use.label(),
                    reason.get());
        }
    }

    synchronized boolean hasRefusedLately() {
        return !refusals.isEmpty() && nanos.getAsLong() - lastRefusal < LOG_INTERVAL_NANOS;
    }

    /** Logs the first evicted callers of each minute, so that an operator can find the program. */
    public synchronized void onEviction(@Nullable Object caller) {
        long now = nanos.getAsLong();
        if (namedEvictions == 0 || now - evictionsSince >= LOG_INTERVAL_NANOS) {
            evictionsSince = now;
            namedEvictions = 0;
        }
        if (namedEvictions < NAMED_EVICTIONS_PER_INTERVAL) {
            namedEvictions++;
            LOG.warn(
                    "evicting a call of {} to free its memory: it does not read, or waits with a large request",
                    caller);
        }
    }

    /** Records the failure of a call or a connection, if its cause is that a buffer could not be allocated. */
    public void onFailure(@Nullable Throwable failure) {
        if (failure != null && Throwables.getRootCause(failure) instanceof OutOfMemoryError cause) {
            onFailedAllocation(cause);
        }
    }

    private synchronized void onFailedAllocation(OutOfMemoryError cause) {
        failedAllocations++;
        long now = nanos.getAsLong();
        if (now - nextError >= 0) {
            nextError = now + LOG_INTERVAL_NANOS;
            LOG.error(
                    "a call has failed because no buffer could be allocated; raise MUSTER_HEAP, which also limits the"
                            + " direct memory",
                    cause);
        }
    }

    /** The number of memory reservations for this use that were refused or had to wait. */
    public synchronized long refusals(BudgetCategory use) {
        return refusals.getOrDefault(use, 0L);
    }

    /** The number of calls and connections that have failed for lack of a buffer. */
    public synchronized long failedAllocations() {
        return failedAllocations;
    }
}
