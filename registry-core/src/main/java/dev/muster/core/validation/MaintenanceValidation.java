// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.validation;

import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.core.maintenance.Coverage;
import dev.muster.core.maintenance.Maintenances;
import dev.muster.v1.EndMaintenanceRequest;
import dev.muster.v1.ListMaintenanceRequest;
import dev.muster.v1.MaintenanceScope;
import dev.muster.v1.PreviewMaintenanceRequest;
import dev.muster.v1.StartMaintenanceRequest;

/** Validates requests about maintenance, except for page tokens; see {@link Validation}. Immutable, thus thread-safe. */
public final class MaintenanceValidation {
    private final Validation rules;

    MaintenanceValidation(Validation rules) {
        this.rules = rules;
    }

    public void start(StartMaintenanceRequest request) {
        rules.requireLevel(Maintenances.FEATURE_LEVEL, "maintenance");
        rules.rejectUnknownFields(request, "start_maintenance");
        scope(request.getScope());
        TextRules.checkText("reason", request.getReason(), Limits.MAX_REASON_CHARS);
        long millis = request.getDurationMillis();
        if (millis != 0 && (millis < Limits.MIN_MAINTENANCE_MILLIS || millis > Limits.MAX_MAINTENANCE_MILLIS)) {
            throw Rejection.invalid(
                    "duration_millis",
                    Long.toUnsignedString(millis),
                    Limits.MIN_MAINTENANCE_MILLIS + " to " + Limits.MAX_MAINTENANCE_MILLIS
                            + ", which is 366 days, or 0 for no end");
        }
    }

    public void end(EndMaintenanceRequest request) {
        rules.requireLevel(Maintenances.FEATURE_LEVEL, "maintenance");
        rules.rejectUnknownFields(request, "end_maintenance");
        scope(request.getScope());
    }

    public void list(ListMaintenanceRequest request) {
        Validation.pageSize(request.getPageSize());
        Validation.read(request.getRead());
    }

    public void preview(PreviewMaintenanceRequest request) {
        scope(request.getScope());
        Validation.read(request.getRead());
    }

    private void scope(MaintenanceScope scope) {
        rules.rejectUnknownFields(scope, "scope");
        boolean namesService = !scope.getNamespace().isEmpty()
                || !scope.getService().isEmpty()
                || !scope.getId().isEmpty();
        if (scope.getHost().isEmpty() != namesService) {
            throw Rejection.invalid(
                    "host", scope.getHost(), "either a host, or a service with an optional namespace and id");
        }
        if (!namesService) {
            rules.host("host", scope.getHost());
            return;
        }
        rules.service(scope.getNamespace(), scope.getService());
        if (!scope.getId().isEmpty()) {
            rules.instanceId("id", scope.getId());
        }
        if (Coverage.isExempt(scope.getNamespace())) {
            throw Rejection.invalid(
                    "namespace", scope.getNamespace(), "another one, since maintenance never covers muster and locks");
        }
    }
}
