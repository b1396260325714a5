// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.session;

import dev.muster.core.collect.OrderedMap;
import dev.muster.core.collect.PersistentQueue;
import dev.muster.core.hash.Fingerprint;
import org.jspecify.annotations.Nullable;

/**
 * The results of the latest writes with an automatic idempotency key, and the revision below which results may have been evicted.
 * Immutable.
 */
public final class AutomaticResults {
    private static final AutomaticResults EMPTY =
            new AutomaticResults(OrderedMap.empty(), PersistentQueue.empty(AutomaticResult::heapBytes), 0, 0);

    private final OrderedMap<AutomaticResult.Id, AutomaticResult> byId;
    private final PersistentQueue<AutomaticResult> oldestFirst;
    private final long completeFrom;
    private final long sum;

    private AutomaticResults(
            OrderedMap<AutomaticResult.Id, AutomaticResult> byId,
            PersistentQueue<AutomaticResult> oldestFirst,
            long completeFrom,
            long sum) {
        this.byId = byId;
        this.oldestFirst = oldestFirst;
        this.completeFrom = completeFrom;
        this.sum = sum;
    }

    public static AutomaticResults empty() {
        return EMPTY;
    }

    /** Whether no result was ever stored. */
    public boolean isUnused() {
        return byId.isEmpty() && completeFrom == 0;
    }

    /**
     * The revision from which the results are complete: no result whose idempotency key contains this or a higher revision has been
     * evicted.
     */
    public long completeFrom() {
        return completeFrom;
    }

    public AutomaticResults withCompleteFrom(long revision) {
        return new AutomaticResults(byId, oldestFirst, revision, sum);
    }

    /** All results, the oldest first. */
    public Iterable<AutomaticResult> all() {
        return oldestFirst;
    }

    public @Nullable AutomaticResult get(AutomaticResult.Id id) {
        return byId.get(id);
    }

    /** Adds a result. No result with its id may be stored yet. */
    public AutomaticResults with(AutomaticResult result) {
        return new AutomaticResults(
                byId.put(result.id(), result), oldestFirst.append(result), completeFrom, sum + result.fingerprint());
    }

    /** Forgets the oldest results until the others are within both limits. */
    public AutomaticResults limitedTo(int count, long bytes) {
        AutomaticResults rest = this;
        while (rest.byId.size() > count || rest.heapBytes() > bytes) {
            rest = rest.withoutOldest();
        }
        return rest;
    }

    private AutomaticResults withoutOldest() {
        AutomaticResult oldest = oldestFirst.get(0);
        return new AutomaticResults(
                byId.remove(oldest.id()),
                oldestFirst.drop(1),
                Math.max(completeFrom, oldest.id().revision() + 1),
                sum - oldest.fingerprint());
    }

    public long heapBytes() {
        return oldestFirst.heapBytes();
    }

    /** The hash of the content. */
    public long fingerprint() {
        return Fingerprint.mix(byId.size(), completeFrom, sum);
    }
}
