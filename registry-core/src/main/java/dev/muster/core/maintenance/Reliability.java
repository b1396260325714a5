// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.maintenance;

import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.lease.Lease;
import dev.muster.core.lease.Leases;

/**
 * Defines when an instance can stand in for another one. Maintenance and crash detection decide by these rules, so a change needs a new
 * feature level. Stateless.
 */
public final class Reliability {
    private Reliability() {}

    /** Whether the instance is up with a weight above 0. A suspected one is down, and maintenance drains one when its sweep arrives. */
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
