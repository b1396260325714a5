// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import dev.muster.core.name.InstanceName;
import dev.muster.v1.Status;

/**
 * A change of the status of an instance, or of whether it is shown as lost. If only the latter has changed, both statuses are
 * {@link #ABSENT}. Immutable.
 *
 * @param profile the hosts, zone and version of the instance before the change
 * @param wasLost whether the instance was shown as lost before the change
 * @param isLost whether it is shown as lost after the change
 * @param isPlanned whether its maintenance had begun before the change
 */
record Transition(
        InstanceName name,
        long timeMillis,
        Status before,
        Status after,
        InstancePlacement profile,
        boolean wasLost,
        boolean isLost,
        boolean isPlanned) {
    /** The status of an instance that is not registered. */
    static final Status ABSENT = Status.STATUS_UNSPECIFIED;

    int weight() {
        return profile.weightWith(name.id().length());
    }

    boolean changesRegistration() {
        return before != ABSENT || after != ABSENT;
    }

    /**
     * Whether the instance was draining for maintenance before the change. {@code isPlanned} alone does not show that, because
     * the instances of keepers and checkers keep their status while their host is in maintenance.
     */
    boolean wasInMaintenance() {
        return isPlanned && before == Status.STATUS_DRAINING;
    }

    /** By how much the number of instances with this status has risen. */
    int gain(Status status) {
        return (after == status ? 1 : 0) - (before == status ? 1 : 0);
    }
}
