// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Quota;
import dev.muster.core.name.ServiceName;
import dev.muster.internal.v1.Command;

/**
 * Recognizes a principal that leaks leases, sessions or locks, none of which count towards the namespace of its
 * services. Stateless.
 *
 * <p>A principal leaks leases and sessions if it has more leases than the cluster has leases with instances, and the
 * surplus takes more than 1/64 of the quota. It leaks locks if it holds more than half of all locks, and the namespace
 * {@code locks} has grown by more than 1/64 of the quota. The refusal names the principal with its number of leases or
 * locks.
 */
final class PrincipalLeakDetector {
    private PrincipalLeakDetector() {}

    /**
     * Whether the operation adds a lease, session or lock for a caller that is leaking them. Opening a session without credentials
     * never counts, because an operator may need such a session.
     */
    static boolean grows(Draft draft, Quota quota) {
        if (!draft.base().pastRules().hasNamespaceShares()) {
            return false;
        }
        Command command = draft.command();
        String caller = command.getStamp().getIdentity();
        if (command.hasAcquireLock()) {
            return 2 * draft.locks.countOf(caller) > draft.locks.size()
                    && NamespaceGate.growth(draft, ServiceName.LOCKS_NAMESPACE) > quota.modestGrowthBytes();
        }
        return (command.hasGrantLease() || (command.hasOpenSession() && !caller.isEmpty()))
                && manyAreEmpty(draft.leases.countOf(caller), draft, quota);
    }

    /** Returns the advice for a caller that is refused because it leaks locks or leases. The text includes how many it has. */
    static String advice(Draft draft) {
        String caller = draft.command().getStamp().getIdentity();
        String holder = caller.isEmpty() ? "callers without credentials have " : "the principal " + caller + " has ";
        return draft.command().hasAcquireLock()
                ? holder + draft.base().locks().countOf(caller)
                        + " locks; stop the program that leaks them ('muster locks ls')"
                : holder + draft.base().leases().countOf(caller)
                        + " leases; stop the program that leaks them ('muster leases ls --empty')";
    }

    /** Whether the leases without instances, of all principals together, take more than {@link Quota#modestGrowthBytes}. */
    static boolean hasEmptyLeases(Draft draft, Quota quota) {
        return manyAreEmpty(draft.leases.size(), draft, quota);
    }

    /**
     * Whether the leases without instances, out of this number of leases, take more than {@link Quota#modestGrowthBytes}. Their number
     * is estimated by subtracting all leases of the cluster that have instances.
     */
    private static boolean manyAreEmpty(long leases, Draft draft, Quota quota) {
        long empty = leases - draft.catalog.leasesInUse();
        return empty > 0 && empty * draft.leases.heapBytes() / draft.leases.size() > quota.modestGrowthBytes();
    }
}
