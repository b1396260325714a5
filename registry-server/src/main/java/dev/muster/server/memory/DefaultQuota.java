// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.memory;

import dev.muster.core.Quota;
import dev.muster.core.RegistryState;
import dev.muster.internal.v1.SetQuota;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Makes the default quota follow the smallest heap of the members. Only the leader changes the quota. Confined to one
 * thread.
 *
 * <p>A quota that existing data keeps above the default is <i>inherited</i>. It follows the {@link PeakUse} instead of
 * the current use, so that instances can return after an outage. A node that has just started has to tell an inherited
 * quota from the default of a larger heap, which falls at once. The state has no field for that, so the size tells: a
 * default is a whole number of MiB, and an inherited quota is not.
 *
 * <p>The quota rises only while all members have told the leader their heaps. An inherited quota keeps room for the
 * peak only up to half of the smallest heap, and a leader does not lower it in the first day after its start. The
 * default of a larger heap falls to the new default, or to the current use if that is higher.
 */
public final class DefaultQuota {
    private final Consumer<SetQuota> propose;
    private final PeakUse peakUse;

    /**
     * Creates an instance that has not run yet.
     *
     * @param propose submits the command; the next run repeats one that has failed
     * @param nanos a monotonic clock
     */
    public DefaultQuota(Consumer<SetQuota> propose, LongSupplier nanos) {
        this.propose = propose;
        this.peakUse = new PeakUse(nanos);
    }

    /**
     * Adjusts the quota once, and returns the memory status of this node. {@code otherHeaps} has the heap size of each other member,
     * and 0 for one that has not reported it.
     */
    public Memory run(RegistryState state, boolean leads, Heap own, List<Long> otherHeaps) {
        long smallest = otherHeaps.stream().filter(heap -> heap > 0).reduce(own.maxBytes(), Math::min);
        long wanted = HeapShares.defaultQuota(smallest);
        long used = state.usedBytes();
        long peak = peakUse.record(used);
        Quota current = state.quota();
        if (leads && !current.byOperator()) {
            long target = target(current, smallest, used, peak);
            // Raise the quota only when all heaps are known: a member that does not answer may have the smallest.
            boolean awaitsHeaps = !current.isNone() && wanted > current.bytes() && otherHeaps.contains(0L);
            if (target != current.bytes() && !awaitsHeaps) {
                propose.accept(SetQuota.newBuilder().setBytes(target).build());
            }
        }
        return new Memory(own, smallest);
    }

    /** Returns the size that the quota should have now. */
    private long target(Quota current, long smallestHeap, long used, long peak) {
        long wanted = HeapShares.defaultQuota(smallestHeap);
        long needed = Math.max(used, Math.min(recentUse(current, peak), HeapShares.maxState(smallestHeap)));
        if (needed <= wanted) {
            return wanted;
        }
        // Usage never raises an inherited quota, and lowers it only in steps of at least a tenth.
        boolean stays = !current.isNone() && needed >= current.bytes() - current.bytes() / 10;
        long inherited = stays ? current.bytes() : needed;
        if (inherited <= wanted) {
            return wanted;
        }
        return HeapShares.isShare(inherited) ? inherited + 1 : inherited;
    }

    /** Returns the past usage that the quota has to leave room for; 0 if the quota is the default of a larger heap. */
    private long recentUse(Quota current, long peak) {
        if (current.isNone()) {
            return peak;
        }
        if (HeapShares.isShare(current.bytes())) {
            return 0;
        }
        return peakUse.isComplete() ? peak : current.bytes();
    }
}
