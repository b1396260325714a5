// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Rejection;
import dev.muster.core.access.Resource;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.maintenance.Extent;
import dev.muster.core.maintenance.Headroom;
import dev.muster.v1.Permission;
import dev.muster.v1.Reason;
import dev.muster.v1.StartMaintenanceRequest;

/** Rejects a start of maintenance that would leave a service fewer serving instances than the request demands. Stateless. */
final class MaintenanceGuard {

    private MaintenanceGuard() {}

    static void check(Draft draft, Extent extent, StartMaintenanceRequest request) {
        if (request.getKeep() == 0) {
            return;
        }
        Headroom headroom = new Headroom(draft.leases, draft.maintenance, extent, request.getKeep());
        for (ServiceEntry service : extent.services(draft.catalog)) {
            if (headroom.isLacking(service)
                    && !request.getMayEmptyList().contains(service.name().toString())) {
                String rest = mayRead(draft, service)
                        ? "service " + service.name() + " with " + headroom.remaining(service)
                                + " of its instances serving"
                        : "a service that you may not read with too few serving instances";
                throw Rejection.of(
                        Reason.REASON_CONFLICT,
                        "maintenance of " + extent.scope() + " would leave " + rest + " (expected: at least "
                                + request.getKeep() + "); wait until more instances serve, or add some");
            }
        }
    }

    private static boolean mayRead(Draft draft, ServiceEntry service) {
        return draft.access.allows(
                draft.command().getStamp().getIdentity(),
                Permission.PERMISSION_READ,
                new Resource(service.namespace(), service.service()));
    }
}
