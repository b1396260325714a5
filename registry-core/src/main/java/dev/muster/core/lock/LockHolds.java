// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.lock;

import dev.muster.core.collect.NameMultiset;
import dev.muster.core.collect.OrderedMap;
import dev.muster.core.hash.Fingerprint;
import org.jspecify.annotations.Nullable;

/** All holds on locks, and the budget for their events. The catalog contains the instances of the locks. Immutable. */
public final class LockHolds {
    private static final LockHolds EMPTY =
            new LockHolds(OrderedMap.empty(), NameMultiset.EMPTY, 0, 0, EventBudget.full());

    private final OrderedMap<String, LockHold> holds;
    private final NameMultiset identities;
    private final long sum;
    private final long heapBytes;
    private final EventBudget budget;

    private LockHolds(
            OrderedMap<String, LockHold> holds, NameMultiset identities, long sum, long heapBytes, EventBudget budget) {
        this.holds = holds;
        this.identities = identities;
        this.sum = sum;
        this.heapBytes = heapBytes;
        this.budget = budget;
    }

    public static LockHolds empty() {
        return EMPTY;
    }

    /** Whether there are no holds and the event budget is unused, as before the first lock. */
    public boolean isEmpty() {
        return holds.isEmpty() && budget.isUnused();
    }

    public int size() {
        return holds.size();
    }

    public int countOf(String identity) {
        return identities.of(identity);
    }

    public @Nullable LockHold get(String name) {
        return holds.get(name);
    }

    /** All holds, ordered by name. */
    public Iterable<LockHold> all() {
        return holds.values();
    }

    /** The holds whose names follow this one. */
    public Iterable<LockHold> after(String name) {
        return holds.valuesAbove(name);
    }

    public EventBudget budget() {
        return budget;
    }

    /** Adds the hold. It replaces the hold on the same lock. */
    public LockHolds with(LockHold hold) {
        LockHold before = holds.get(hold.name());
        return new LockHolds(
                holds.put(hold.name(), hold),
                (before == null ? identities : identities.minus(before.holder().identity()))
                        .plus(hold.holder().identity()),
                sum + hold.fingerprint() - (before == null ? 0 : before.fingerprint()),
                heapBytes + hold.heapBytes() - (before == null ? 0 : before.heapBytes()),
                budget);
    }

    public LockHolds with(EventBudget changed) {
        return new LockHolds(holds, identities, sum, heapBytes, changed);
    }

    public LockHolds without(String name) {
        LockHold before = holds.get(name);
        return before == null
                ? this
                : new LockHolds(
                        holds.remove(name),
                        identities.minus(before.holder().identity()),
                        sum - before.fingerprint(),
                        heapBytes - before.heapBytes(),
                        budget);
    }

    public long heapBytes() {
        return heapBytes;
    }

    public long fingerprint() {
        return Fingerprint.mix(holds.size(), sum, budget.fingerprint());
    }
}
