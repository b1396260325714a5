// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.keyspace;

import dev.muster.core.collect.HeapBytes;
import dev.muster.core.collect.OrderedMap;
import dev.muster.core.hash.Fingerprint;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The ranges of a keyspace and their counts. The map key of a range is its last number without the epoch field.
 * Immutable, thus thread-safe.
 *
 * @param held the key sets that open sessions hold
 * @param settled all other ranges
 * @param owners the last numbers of the held key sets, by session
 * @param total the counts of all issued numbers
 * @param summarised the part of {@code total} whose ranges were removed from the ledger
 * @param sum the wrapping sum of the fingerprints of all ranges
 * @param heapBytes the heap that the ranges take
 * @param settledBytes the part of {@code heapBytes} that the settled ranges take
 */
record Ledger(
        OrderedMap<Uint128, KeyRange> held,
        OrderedMap<Uint128, KeyRange> settled,
        OrderedMap<Long, OrderedMap<Uint128, Uint128>> owners,
        NumberCounts total,
        NumberCounts summarised,
        long sum,
        long heapBytes,
        long settledBytes) {
    static final Ledger EMPTY = new Ledger(
            OrderedMap.empty(), OrderedMap.empty(), OrderedMap.empty(), NumberCounts.NONE, NumberCounts.NONE, 0, 0, 0);

    /** Returns an empty ledger with these counts of numbers whose ranges were removed earlier. Call it only on an empty ledger. */
    Ledger summarised(NumberCounts counts) {
        return new Ledger(held, settled, owners, counts, counts, sum, heapBytes, settledBytes);
    }

    @Nullable
    KeyRange get(Uint128 last) {
        KeyRange range = held.get(last);
        return range == null ? settled.get(last) : range;
    }

    List<KeyRange> heldBy(long session) {
        List<KeyRange> sets = new ArrayList<>();
        for (Uint128 last : setsOf(session).values()) {
            KeyRange set = held.get(last);
            if (set == null) {
                throw new IllegalStateException("session " + session + " holds no set that ends with " + last);
            }
            sets.add(set);
        }
        return sets;
    }

    Ledger with(Uint128 last, KeyRange range) {
        boolean isHeld = range.held();
        return new Ledger(
                isHeld ? held.put(last, range) : held,
                isHeld ? settled : settled.put(last, range),
                isHeld ? withOwner(range.session(), setsOf(range.session()).put(last, last)) : owners,
                total.plus(range.status(), range.size()),
                summarised,
                sum + range.fingerprint(),
                heapBytes + heapBytes(range),
                settledBytes + (isHeld ? 0 : heapBytes(range)));
    }

    Ledger without(Uint128 last, KeyRange range) {
        boolean isHeld = range.held();
        return new Ledger(
                isHeld ? held.remove(last) : held,
                isHeld ? settled : settled.remove(last),
                isHeld ? withOwner(range.session(), setsOf(range.session()).remove(last)) : owners,
                total.plus(range.status(), -range.size()),
                summarised,
                sum - range.fingerprint(),
                heapBytes - heapBytes(range),
                settledBytes - (isHeld ? 0 : heapBytes(range)));
    }

    Ledger summarise(int limit) {
        Ledger shorter = this;
        while (shorter.settled.size() > limit) {
            shorter = shorter.summariseOldest();
        }
        return shorter;
    }

    long fingerprint() {
        return Fingerprint.mix(
                held.size(), settled.size(), sum, summarised.issued(), summarised.returned(), summarised.lost());
    }

    /**
     * Estimates the heap bytes of a range, which has three numbers of 128 bits. A held one may also have an entry and a
     * map of its own in {@code owners}.
     */
    private static int heapBytes(KeyRange range) {
        int own = 64 + 3 * 32 + HeapBytes.MAP_ENTRY + HeapBytes.text(range.owner());
        return range.held() ? own + 32 + 2 * HeapBytes.MAP_ENTRY + HeapBytes.NUMBER + HeapBytes.MAP : own;
    }

    private Ledger summariseOldest() {
        Uint128 last = settled.keys().iterator().next();
        KeyRange oldest = settled.first();
        if (oldest == null) {
            throw new IllegalStateException("nothing to summarise");
        }
        return new Ledger(
                held,
                settled.remove(last),
                owners,
                total,
                summarised.plus(oldest.status(), oldest.size()),
                sum - oldest.fingerprint(),
                heapBytes - heapBytes(oldest),
                settledBytes - heapBytes(oldest));
    }

    private OrderedMap<Uint128, Uint128> setsOf(long session) {
        OrderedMap<Uint128, Uint128> sets = owners.get(session);
        return sets == null ? OrderedMap.empty() : sets;
    }

    private OrderedMap<Long, OrderedMap<Uint128, Uint128>> withOwner(long session, OrderedMap<Uint128, Uint128> sets) {
        return sets.isEmpty() ? owners.remove(session) : owners.put(session, sets);
    }
}
