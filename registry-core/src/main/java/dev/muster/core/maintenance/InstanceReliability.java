// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.maintenance;

import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.lease.Lease;
import dev.muster.core.lease.Leases;

/**
 * Defines when an instance counts as able to take over the calls of another one. Maintenance and crash detection apply these rules in
 * the replicated state machine, so changing them needs a new feature level. Stateless.
 */
public final class InstanceReliability {
    private InstanceReliability() {}

    /**
     * Whether the instance is UP with a weight above 0. An instance that is suspected of having crashed is DOWN. One under maintenance
     * is DRAINING only after the maintenance sweep has reached it.
     */
    public static boolean takesCalls(InstanceRecord instance) {
        return instance.serving() && instance.toInstance().getWeight() > 0;
    }

    /** Whether the instance takes calls, and its lease, if it has one, is neither held nor ended. */
    public static boolean isReliable(InstanceRecord instance, Leases leases) {
        Lease lease = leases.get(instance.lease());
        boolean isAlive = lease == null ? instance.lease() == 0 : !lease.held();
        return isAlive && takesCalls(instance);
    }
}
