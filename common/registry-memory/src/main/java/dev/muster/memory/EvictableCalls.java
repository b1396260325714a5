// SPDX-License-Identifier: Apache-2.0
package dev.muster.memory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * The calls that hold memory while they wait, each with a task that evicts the call. An eviction closes a stream or a connection, and
 * changes nothing in the registry. The recorded sizes only decide which calls are evicted first, and are not charged to any budget.
 * Thread-safe.
 *
 * <p>Entries with the same task belong to one call. A task runs on any thread, without a lock of this class, and must
 * neither block nor throw.
 *
 * <p>A call is overdue if its client has not read a gRPC message for 30 s, or if its request of more than a few KB has waited that long.
 * If a follower has forwarded the call, only that call is closed, and not the follower's connection. The log names up to five evicted
 * callers a minute. If the client of a stream does not read, the memory of its requests is released when its session ends.
 */
public final class EvictableCalls {
    /**
     * The minimum size of a call that the circuit breaker evicts. Evicting a smaller one frees no more than its retry
     * takes.
     */
    public static final int MIN_EVICTED_BYTES = 16 * 1024;

    private final LongSupplier nanos;

    // This object guards the following fields.

    /** The entries that can become overdue, the oldest first. */
    private final Set<Entry> withTimeout = new LinkedHashSet<>();

    private final Set<Entry> withoutTimeout = new LinkedHashSet<>();
    private long overdueEvictions;
    private long breakerEvictions;

    EvictableCalls(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Records memory that the call may keep for {@link MemoryBudget#STALL_TIMEOUT} when others need it. */
    public MemoryBudget.Share add(long bytes, Runnable evict) {
        return addTo(withTimeout, bytes, evict);
    }

    /**
     * Records memory of a call that has its own timeout, and so never becomes overdue here. Only the circuit breaker evicts such a call.
     */
    public MemoryBudget.Share addWithoutTimeout(long bytes, Runnable evict) {
        return addTo(withoutTimeout, bytes, evict);
    }

    private synchronized Entry addTo(Set<Entry> entries, long bytes, Runnable evict) {
        Entry entry = new Entry(entries, bytes, evict);
        entries.add(entry);
        return entry;
    }

    void evictOverdue() {
        takeOverdue().forEach(Runnable::run);
    }

    private synchronized List<Runnable> takeOverdue() {
        long now = nanos.getAsLong();
        List<Entry> overdue = withTimeout.stream()
                .takeWhile(entry -> now - entry.since >= MemoryBudget.STALL_TIMEOUT.toNanos())
                .toList();
        overdue.forEach(withTimeout::remove);
        List<Runnable> calls =
                overdue.stream().map(entry -> entry.evict).distinct().toList();
        overdueEvictions += calls.size();
        return calls;
    }

    /** Evicts the largest calls until they add up to this size. */
    void evictLargest(long bytes) {
        takeLargest(bytes).forEach(Runnable::run);
    }

    private synchronized Set<Runnable> takeLargest(long bytes) {
        Map<Runnable, Long> sizes = new LinkedHashMap<>();
        withTimeout.forEach(entry -> sizes.merge(entry.evict, entry.bytes, Long::sum));
        withoutTimeout.forEach(entry -> sizes.merge(entry.evict, entry.bytes, Long::sum));
        List<Map.Entry<Runnable, Long>> ranked = new ArrayList<>(sizes.entrySet());
        ranked.sort(Map.Entry.comparingByValue(Comparator.reverseOrder()));

        Set<Runnable> calls = new LinkedHashSet<>();
        long sum = 0;
        for (Map.Entry<Runnable, Long> call : ranked) {
            if (sum >= bytes || call.getValue() < MIN_EVICTED_BYTES) {
                break;
            }
            calls.add(call.getKey());
            sum += call.getValue();
        }
        withTimeout.removeIf(entry -> calls.contains(entry.evict));
        withoutTimeout.removeIf(entry -> calls.contains(entry.evict));
        breakerEvictions += calls.size();
        return calls;
    }

    /** The number of calls that were evicted after their timeout. */
    public synchronized long overdueEvictions() {
        return overdueEvictions;
    }

    /** The number of calls that the circuit breaker has evicted. */
    public synchronized long breakerEvictions() {
        return breakerEvictions;
    }

    private final class Entry implements MemoryBudget.Share {
        private final Set<Entry> entries;
        private final long bytes;
        private final Runnable evict;
        private final long since = nanos.getAsLong();

        Entry(Set<Entry> entries, long bytes, Runnable evict) {
            this.entries = entries;
            this.bytes = bytes;
            this.evict = evict;
        }

        @Override
        public void close() {
            synchronized (EvictableCalls.this) {
                entries.remove(this);
            }
        }
    }
}
