// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.memory;

import dev.muster.core.Quota;
import dev.muster.core.RegistryState;
import dev.muster.internal.v1.SetQuota;
import java.util.List;
import java.util.function.Consumer;

/** Makes the default quota follow the smallest heap of the members. Only the leader changes the quota. Confined to one thread. */
public final class DefaultQuota {
    private final Consumer<SetQuota> propose;
    private final Consumer<Quota> enforce;
    private Quota leaderQuota = Quota.NONE;

    /**
     * Creates an instance that has not run yet.
     *
     * @param propose submits the command; the next run repeats one that has failed
     * @param enforce takes the quota that this node has to enforce while the state has none
     */
    public DefaultQuota(Consumer<SetQuota> propose, Consumer<Quota> enforce) {
        this.propose = propose;
        this.enforce = enforce;
    }

    /** {@code otherHeaps} has the heap of each other member, and 0 for one that has not told it. */
    public Memory run(RegistryState state, boolean leads, Heap own, List<Long> otherHeaps) {
        long smallest = otherHeaps.stream().filter(heap -> heap > 0).reduce(own.maxBytes(), Math::min);
        long wanted = HeapShares.defaultQuota(smallest);
        // A follower may not have applied the whole log yet, so it does not know the use that a first quota has to
        // cover.
        Quota next = leaderQuota.withDefault(wanted, state.usedBytes());
        leaderQuota = leads && state.quota().isNone() ? next : Quota.NONE;
        enforce.accept(leaderQuota);
        if (leads && isDue(state, wanted, !otherHeaps.contains(0L))) {
            propose.accept(SetQuota.newBuilder().setBytes(wanted).build());
        }
        return new Memory(own, smallest, next);
    }

    private static boolean isDue(RegistryState state, long wanted, boolean allHeapsKnown) {
        Quota current = state.quota();
        if (state.featureLevel() < Quota.FEATURE_LEVEL || current.byOperator()) {
            return false;
        }
        long next = current.withDefault(wanted, state.usedBytes()).bytes();
        if (current.isNone() || next > current.bytes()) {
            // A member that does not answer may have the smallest heap.
            return current.isNone() || allHeapsKnown;
        }
        // While the use keeps the quota above the default, it follows in steps of a tenth.
        return next < current.bytes() && (next == wanted || next < current.bytes() - current.bytes() / 10);
    }
}
