// SPDX-License-Identifier: Apache-2.0
package dev.muster.status;

import dev.muster.v1.Condition;
import dev.muster.v1.InstanceCounts;

/** How bad the state of a service or a host is. Nodes and clients order their lists by it. Immutable. */
public record HealthRank(Condition condition, InstanceCounts counts) {
    private static final int SHARE_BITS = 24;
    private static final int MINOR_DIVISOR = 10;

    /** Returns the sort key for {@code FLEET_ORDER_WORST}: the worst service or host has the lowest number. */
    public long rank() {
        long severity = switch (condition) {
            case CONDITION_DOWN -> 3;
            case CONDITION_DEGRADED, CONDITION_UNSPECIFIED, UNRECOGNIZED -> 2;
            case CONDITION_MAINTENANCE -> 1;
            case CONDITION_HEALTHY -> 0;
        };
        long share = (missing() << SHARE_BITS) / Math.max(1, expected());
        return -((((severity << (SHARE_BITS + 1)) + share) << Integer.SIZE) + missing());
    }

    /**
     * Whether the service or host is only slightly degraded: at most a tenth of its instances do not serve, and at most a tenth have a
     * health check that fails or does not run.
     */
    public boolean isMinor() {
        long affected = Math.max(missing(), counts.getFailingChecks() + counts.getIdleChecks());
        return condition == Condition.CONDITION_DEGRADED && affected * MINOR_DIVISOR <= expected();
    }

    private long expected() {
        return (long) counts.getInstances() - counts.getInMaintenance() + counts.getLost();
    }

    /**
     * Returns how many of the expected instances do not serve, or have the weight 0. Instances with a held lease count too: lookups still
     * return them, but their lease has expired, so they have probably ended.
     */
    private long missing() {
        return expected() - Math.max(0, counts.getServing() - counts.getZeroWeight() - counts.getHeld());
    }
}
