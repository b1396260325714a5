// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.lease;

import dev.muster.core.collect.NameMultiset;
import dev.muster.core.collect.OrderedMap;
import dev.muster.core.hash.Fingerprint;
import org.jspecify.annotations.Nullable;

/**
 * All leases, with an index of the held ones: those that have expired but are kept by an expiry budget. The catalog contains the
 * instances under them. Ended leases are stored separately and do not count as leases. They are removed when no instances are left
 * under them. Immutable, thus thread-safe.
 */
public final class Leases {
    private static final Leases EMPTY = new Leases(
            OrderedMap.rankedBy(Long::longValue),
            OrderedMap.rankedBy(Long::longValue),
            OrderedMap.rankedBy(Long::longValue),
            NameMultiset.EMPTY,
            0,
            0);

    private final OrderedMap<Long, Lease> leases;
    private final OrderedMap<Long, Lease> held;
    private final OrderedMap<Long, EndedLease> ended;
    private final NameMultiset owners;
    private final long sum;
    private final long heapBytes;

    private Leases(
            OrderedMap<Long, Lease> leases,
            OrderedMap<Long, Lease> held,
            OrderedMap<Long, EndedLease> ended,
            NameMultiset owners,
            long sum,
            long heapBytes) {
        this.leases = leases;
        this.held = held;
        this.ended = ended;
        this.owners = owners;
        this.sum = sum;
        this.heapBytes = heapBytes;
    }

    public static Leases empty() {
        return EMPTY;
    }

    /** The number of leases, including held ones. */
    public int size() {
        return leases.size();
    }

    public int countOf(String owner) {
        return owners.of(owner);
    }

    public int heldCount() {
        return held.size();
    }

    public @Nullable Lease get(long id) {
        return leases.get(id);
    }

    /** All leases, ordered by id. */
    public Iterable<Lease> all() {
        return leases.values();
    }

    /** The leases with a higher id, ordered. */
    public Iterable<Lease> after(long id) {
        return leases.valuesAbove(id);
    }

    /** The held leases, ordered by id. */
    public Iterable<Lease> held() {
        return held.values();
    }

    /** Whether there are ended leases with remaining instances. */
    public boolean hasEndedLeases() {
        return !ended.isEmpty();
    }

    /** The ended leases with remaining instances, ordered by id. */
    public Iterable<EndedLease> ended() {
        return ended.values();
    }

    /** Adds the lease. It replaces the lease of the same id. */
    public Leases with(Lease lease) {
        Lease before = leases.get(lease.id());
        return new Leases(
                leases.put(lease.id(), lease),
                lease.held() ? held.put(lease.id(), lease) : held.remove(lease.id()),
                ended,
                (before == null ? owners : owners.minus(before.owner())).plus(lease.owner()),
                sum + lease.fingerprint() - (before == null ? 0 : before.fingerprint()),
                heapBytes + lease.heapBytes() - (before == null ? 0 : before.heapBytes()));
    }

    /** Removes the lease, which must exist. */
    public Leases without(long id) {
        Lease before = leases.get(id);
        if (before == null) {
            throw new IllegalStateException("lease " + id + " is unknown");
        }
        return new Leases(
                leases.remove(id),
                held.remove(id),
                ended,
                owners.minus(before.owner()),
                sum - before.fingerprint(),
                heapBytes - before.heapBytes());
    }

    /** Adds an ended lease, which must not exist yet. */
    public Leases with(EndedLease lease) {
        return new Leases(
                leases,
                held,
                ended.put(lease.id(), lease),
                owners,
                sum + lease.fingerprint(),
                heapBytes + lease.heapBytes());
    }

    /** Removes an ended lease, which must exist. */
    public Leases without(EndedLease lease) {
        return new Leases(
                leases,
                held,
                ended.remove(lease.id()),
                owners,
                sum - lease.fingerprint(),
                heapBytes - lease.heapBytes());
    }

    public long heapBytes() {
        return heapBytes;
    }

    /** The fingerprint of all leases, including ended ones. */
    public long fingerprint() {
        return Fingerprint.mix(leases.size(), sum);
    }
}
