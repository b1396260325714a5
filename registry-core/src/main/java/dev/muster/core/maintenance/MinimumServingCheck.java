// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.maintenance;

import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.lease.Leases;

/**
 * Decides whether services can spare the instances that new maintenance would cover. Used by both the start of
 * maintenance and its preview. Immutable.
 *
 * <p>The check includes services that the caller may not read. An instance that is suspected of having crashed does not count as
 * serving. If the suspicion is lifted, it counts again until its lease ends.
 *
 * <p>The condition is checked in one step, which delays other writes: with 100,000 services of two instances, on two
 * CPUs, by 65 to 100 ms, and by 320 ms the first time after a start of the node.
 *
 * @param running the maintenance before the start
 * @param keep how many serving instances each service has to keep
 */
public record MinimumServingCheck(Leases leases, Maintenances running, MaintenanceCoverage extent, int keep) {

    /**
     * For a service with up to this many instances, it is faster to check first whether the maintenance covers any of them, because
     * counting the remaining instances parses each one for its weight.
     */
    private static final int SMALL_SERVICE = 8;

    /**
     * Whether the service would lose a serving instance and keep too few. A service that already has too few does not
     * block maintenance that takes none of them.
     */
    public boolean isLacking(ServiceEntry service) {
        return service.size() <= SMALL_SERVICE
                ? losesInstance(service) && remaining(service) < keep
                : remaining(service) < keep && losesInstance(service);
    }

    /** Counts the instances on which callers could still rely, up to {@link #keep}. */
    public int remaining(ServiceEntry service) {
        int remaining = 0;
        for (InstanceRecord instance : service.unordered()) {
            if (!extent.covers(instance)
                    && isInService(instance)
                    && InstanceReliability.isReliable(instance, leases)
                    && ++remaining == keep) {
                break;
            }
        }
        return remaining;
    }

    private boolean losesInstance(ServiceEntry service) {
        for (InstanceRecord instance : service.unordered()) {
            if (extent.covers(instance) && isInService(instance) && InstanceReliability.takesCalls(instance)) {
                return true;
            }
        }
        return false;
    }

    /** Whether no maintenance covers the instance. Its status cannot tell that, because a maintenance drains instances in batches. */
    private boolean isInService(InstanceRecord instance) {
        return running.covering(instance) == null;
    }
}
