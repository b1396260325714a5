// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Rejection;
import dev.muster.core.access.Resource;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.maintenance.MaintenanceCoverage;
import dev.muster.core.maintenance.MinimumServingCheck;
import dev.muster.core.maintenance.Scope;
import dev.muster.v1.MaintenanceRecord;
import dev.muster.v1.Permission;
import dev.muster.v1.Reason;
import dev.muster.v1.StartMaintenanceRequest;
import dev.muster.v1.UpdateRequest;

/** Checks the preconditions that writers set to keep a service available during maintenance. Stateless. */
final class MaintenanceGuard {

    private MaintenanceGuard() {}

    /**
     * Rejects a request for exclusive maintenance if the scope is already in maintenance with another reason text. The reason, and not
     * the principal, distinguishes a retry from somebody else's maintenance, since operators and scripts often share a principal.
     */
    static void checkExclusive(Draft draft, MaintenanceCoverage extent, StartMaintenanceRequest request) {
        if (!request.getExclusive()) {
            return;
        }
        for (Scope scope : extent.scopes()) {
            MaintenanceRecord running = draft.maintenance.of(scope);
            if (running != null && !running.getReason().equals(request.getReason())) {
                throw Rejection.of(
                        Reason.REASON_CONFLICT,
                        scope + " is in maintenance for another reason (expected: no maintenance, or the same reason);"
                                + " wait for its end, or ask the actor that 'muster maintenance ls' names");
            }
        }
    }

    /** Rejects a start of maintenance that would leave a service with fewer serving instances than the request demands. */
    static void check(Draft draft, MaintenanceCoverage extent, StartMaintenanceRequest request) {
        if (request.getKeep() == 0) {
            return;
        }
        MinimumServingCheck headroom =
                new MinimumServingCheck(draft.leases, draft.maintenance, extent, request.getKeep());
        for (ServiceEntry service : extent.services(draft.catalog)) {
            if (headroom.isLacking(service)
                    && !request.getMayEmptyList().contains(service.name().toString())) {
                String advice = extent.isWholeService()
                        ? "it covers new instances, too, so start it without this condition"
                        : "wait until more instances serve, or add some";
                String rest = mayRead(draft, service)
                        ? "service " + service.name() + " with " + headroom.remaining(service)
                                + " of its instances serving"
                        : "a service that you may not read with too few serving instances";
                throw Rejection.of(
                        Reason.REASON_CONFLICT,
                        "maintenance of " + extent.scope() + " would leave " + rest + " (expected: at least "
                                + request.getKeep() + "); " + advice);
            }
        }
    }

    /**
     * Rejects an update that contains nothing but an expected revision, if maintenance is about to drain the instance. Callers send
     * such an update to check that the instance is unchanged. It would wrongly succeed while the maintenance has started, but its sweep
     * has not reached the instance yet.
     */
    static void checkUnchanged(Draft draft, InstanceRecord current, UpdateRequest request) {
        boolean isEmpty = !request.hasStatus()
                && !request.hasWeight()
                && !request.hasMetadata()
                && !request.getDrain()
                && request.getRemoveMetadataCount() == 0;
        if (isEmpty
                && draft.rules().past().hasMaintenanceGuards()
                && !current.inMaintenance()
                && draft.maintenance.covering(current) != null) {
            throw Rejection.of(
                    Reason.REASON_CONFLICT,
                    "maintenance is about to drain instance " + current.key()
                            + " (expected: no change since it was read); repeat this when the maintenance has started");
        }
    }

    private static boolean mayRead(Draft draft, ServiceEntry service) {
        return draft.access.allows(
                draft.command().getStamp().getIdentity(),
                Permission.PERMISSION_READ,
                new Resource(service.namespace(), service.service()));
    }
}
