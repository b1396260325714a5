// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.core.catalog.Catalog;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.maintenance.Coverage;
import dev.muster.core.maintenance.Scope;
import dev.muster.server.rpc.access.Visibility;
import dev.muster.v1.PreviewMaintenanceResponse;

/** Finds out what maintenance would cover, and which services would have no instance left. Stateless. */
final class MaintenancePreview {
    private static final int MAX_NAMES = 100;

    private MaintenancePreview() {}

    static PreviewMaintenanceResponse.Builder of(Catalog catalog, Scope scope, Visibility visibility) {
        PreviewMaintenanceResponse.Builder preview = PreviewMaintenanceResponse.newBuilder();
        for (ServiceEntry service : catalog.services()) {
            if ((scope.isHost() || scope.service().equals(service.name())) && visibility.includes(service)) {
                add(service, scope, preview);
            }
        }
        return preview;
    }

    private static void add(ServiceEntry service, Scope scope, PreviewMaintenanceResponse.Builder preview) {
        int covered = 0;
        boolean losesCalls = false;
        boolean keepsCalls = false;
        for (InstanceRecord instance : service.unordered()) {
            if ((scope.id().isEmpty() || scope.id().equals(instance.id())) && Coverage.covers(scope, instance)) {
                covered++;
                losesCalls = losesCalls || getsCalls(instance);
            } else {
                keepsCalls = keepsCalls || getsCalls(instance);
            }
        }
        preview.setInstances(preview.getInstances() + covered)
                .setServices(preview.getServices() + Math.min(covered, 1));
        if (losesCalls && !keepsCalls) {
            preview.setEmptiedTotal(preview.getEmptiedTotal() + 1);
            if (preview.getEmptiedCount() < MAX_NAMES) {
                preview.addEmptied(service.name().toString());
            }
        }
    }

    private static boolean getsCalls(InstanceRecord instance) {
        return instance.serving() && instance.toInstance().getWeight() > 0;
    }
}
