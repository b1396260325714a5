// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lease;

import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * The leases that one keep-alive renews, and its arrival time. A leader may receive thousands of leases many times a
 * minute. This class therefore looks up each {@link Deadlines.Entry} once and caches it. Created by any thread; the
 * lookups are confined to the event loop.
 */
final class LeaseRenewals {
    private final long[] leases;
    private final Deadlines.@Nullable Entry[] entries;
    private final long arrival;

    /** {@code arrival} is a time of the event loop's clock. */
    LeaseRenewals(Collection<Long> leases, long arrival) {
        this.leases = leases.stream().mapToLong(Long::longValue).toArray();
        this.entries = new Deadlines.Entry[this.leases.length];
        this.arrival = arrival;
    }

    long arrival() {
        return arrival;
    }

    int size() {
        return leases.length;
    }

    /** The id of the lease at this position. */
    long lease(int position) {
        return leases[position];
    }

    /** The deadline of the lease at this position; null if the lease does not exist. */
    Deadlines.@Nullable Entry entry(int position, Deadlines deadlines) {
        Deadlines.Entry entry = entries[position];
        if (entry == null || entry.removed()) {
            entry = deadlines.get(leases[position]);
            entries[position] = entry;
        }
        return entry;
    }

    /** Renews the deadline of each lease from the arrival time. */
    void apply(Deadlines deadlines) {
        for (int position = 0; position < leases.length; position++) {
            Deadlines.Entry entry = entry(position, deadlines);
            if (entry != null) {
                entry.renew(arrival);
                entry.onReturn();
            }
        }
    }
}
