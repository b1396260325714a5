// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lease;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The expiry deadlines of all leases on the leader's monotonic clock, as a priority queue with lazy updates. A
 * keep-alive only changes the deadline of an entry, in constant time. The entry keeps its position in the queue until
 * it reaches the head; only then it moves to the position of its current deadline. Confined to the event loop.
 */
final class Deadlines {
    /** The deadline of one lease. The entry is in the queue except while a command about the lease is pending. */
    static final class Entry {
        final long id;
        private long ttlNanos;
        private long deadline;
        /** The deadline at which the entry is queued; at most {@link #deadline}. */
        private long queuedAt;

        private boolean held;
        private boolean pending;
        private boolean removed;
        private boolean absent;

        private Entry(long id) {
            this.id = id;
        }

        /**
         * Whether the lease has expired, but the expiry budget still keeps ("holds") its instances listed. The deadline is then
         * the end of that hold.
         */
        boolean held() {
            return held;
        }

        /** Whether a command about the lease was submitted and its outcome is still unknown. */
        boolean pending() {
            return pending;
        }

        /**
         * Renews the lease from the arrival time of a keep-alive. Has no effect on a held lease, which must be resumed
         * first.
         */
        void renew(long arrival) {
            if (!held) {
                deadline = Math.max(deadline, arrival + ttlNanos);
            }
        }

        /**
         * Whether the owner of the lease has not contacted this leader yet: the lease existed at the start of the term, and has
         * had no keep-alive since. False for a lease that the expiry budget holds.
         */
        boolean isAbsent() {
            return absent && !held;
        }

        /** Records a keep-alive of the owner. */
        void onReturn() {
            absent = false;
        }

        /** Whether more than half of the time to live has passed since the last renewal. */
        boolean isHalfOver(long now) {
            return !held && deadline - now < ttlNanos / 2;
        }

        /** Whether the lease no longer exists. */
        boolean removed() {
            return removed;
        }
    }

    private final Map<Long, Entry> entries = new HashMap<>();
    private final TreeSet<Entry> queue =
            new TreeSet<>(Comparator.<Entry>comparingLong(e -> e.queuedAt).thenComparingLong(e -> e.id));

    int size() {
        return entries.size();
    }

    @Nullable
    Entry get(long id) {
        return entries.get(id);
    }

    /**
     * Adds a lease with its full time to live. For a known lease, sets a new full deadline only if its hold or its time
     * to live has changed.
     */
    void put(long id, boolean held, long ttlNanos, long holdNanos, long now) {
        Entry entry = entries.get(id);
        if (entry == null) {
            entry = new Entry(id);
            entries.put(id, entry);
        } else if (entry.held == held && entry.ttlNanos == ttlNanos) {
            return;
        }
        entry.held = held;
        entry.ttlNanos = ttlNanos;
        moveTo(entry, now + (held ? holdNanos : ttlNanos));
    }

    void remove(long id) {
        Entry entry = entries.remove(id);
        if (entry != null) {
            entry.removed = true;
            queue.remove(entry);
        }
    }

    /** Removes all leases that do not exist any more. */
    void retain(LongPredicate exists) {
        List<Long> missing = new ArrayList<>();
        for (Long id : entries.keySet()) {
            if (!exists.test(id)) {
                missing.add(id);
            }
        }
        missing.forEach(this::remove);
    }

    void clear() {
        entries.values().forEach(entry -> entry.removed = true);
        entries.clear();
        queue.clear();
    }

    /** Marks all leases as absent, that is, not yet renewed at this leader. Called at the start of a term. */
    void expectReturns() {
        entries.values().forEach(entry -> entry.absent = true);
    }

    /** The ids of the leases that have not been renewed in this term and whose deadline is before this time. */
    Stream<Long> absent(long before) {
        return entries.values().stream()
                .filter(entry -> entry.isAbsent() && entry.deadline < before)
                .map(entry -> entry.id);
    }

    /** Renews these leases as if their keep-alives arrived at this time. */
    void renew(LongPredicate ids, long arrival) {
        entries.values().stream().filter(entry -> ids.test(entry.id)).forEach(entry -> entry.renew(arrival));
    }

    /** Extends each lease by {@code nanos}, but not beyond the deadline that a renewal at {@code now} would set. */
    void refund(long nanos, long now) {
        entries.values().forEach(entry -> entry.renew(Math.min(now, entry.deadline - entry.ttlNanos + nanos)));
    }

    /** Extends the deadline of every lease by this time. */
    void extend(long nanos) {
        queue.clear();
        for (Entry entry : entries.values()) {
            entry.deadline += nanos;
            entry.queuedAt = entry.deadline;
            if (!entry.pending) {
                queue.add(entry);
            }
        }
    }

    /**
     * Removes up to {@code limit} overdue leases from the queue and marks them as pending.
     *
     * @param held whether to take held leases, whose hold is over, or the other leases
     * @param delay returns by how many nanoseconds from now to postpone the expiry of an overdue lease; usually 0
     */
    List<Entry> takeDue(boolean held, long now, int limit, ToLongFunction<Entry> delay) {
        List<Entry> due = new ArrayList<>();
        List<Entry> skipped = new ArrayList<>();
        while (due.size() < limit && !queue.isEmpty() && queue.first().queuedAt <= now) {
            Entry entry = queue.pollFirst();
            long delayNanos = entry.deadline > now ? 0 : delay.applyAsLong(entry);
            if (delayNanos > 0) {
                entry.deadline = now + delayNanos;
            }
            if (entry.deadline > now) {
                entry.queuedAt = entry.deadline;
                queue.add(entry);
            } else if (entry.held == held) {
                entry.pending = true;
                due.add(entry);
            } else {
                skipped.add(entry);
            }
        }
        queue.addAll(skipped);
        return due;
    }

    /**
     * Records that a command about the lease was submitted. {@link #takeDue} skips the lease until {@link
     * #clearPending}.
     */
    void markPending(Entry entry) {
        queue.remove(entry);
        entry.pending = true;
    }

    /** Records that the outcome of the command is known. If the lease still exists, it returns to the queue. */
    void clearPending(Entry entry) {
        entry.pending = false;
        if (!entry.removed) {
            entry.queuedAt = entry.deadline;
            queue.add(entry);
        }
    }

    private void moveTo(Entry entry, long deadline) {
        queue.remove(entry);
        entry.deadline = deadline;
        entry.queuedAt = deadline;
        if (!entry.pending) {
            queue.add(entry);
        }
    }
}
