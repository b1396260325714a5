// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.validation;

import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.core.maintenance.CoverageRules;
import dev.muster.v1.EndMaintenanceRequest;
import dev.muster.v1.ListMaintenanceRequest;
import dev.muster.v1.MaintenanceScope;
import dev.muster.v1.PreviewMaintenanceRequest;
import dev.muster.v1.StartMaintenanceRequest;
import java.util.List;

/** Validates requests about maintenance, except for page tokens; see {@link Validation}. Immutable, thus thread-safe. */
public final class MaintenanceValidation {
    private final Validation rules;

    MaintenanceValidation(Validation rules) {
        this.rules = rules;
    }

    public void start(StartMaintenanceRequest request) {
        if (!rules.past().hasMaintenanceGuards()) {
            rules.rejectFieldsAbove(StartMaintenanceRequest.DURATION_MILLIS_FIELD_NUMBER, request, "start_maintenance");
        }
        rules.rejectUnknownFields(request, "start_maintenance");
        scope(request.getScope());
        aliases(request.getScope(), request.getAliasesList());
        keep(request.getKeep());
        mayEmpty(request.getMayEmptyList());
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
        rules.rejectUnknownFields(request, "end_maintenance");
        scope(request.getScope());
    }

    public void list(ListMaintenanceRequest request) {
        Validation.pageSize(request.getPageSize());
        Validation.read(request.getRead());
    }

    public void preview(PreviewMaintenanceRequest request) {
        scope(request.getScope());
        aliases(request.getScope(), request.getAliasesList());
        keep(request.getKeep());
        Validation.read(request.getRead());
    }

    public static void aliasCount(int count) {
        if (count > Limits.MAX_ALIASES) {
            throw Rejection.invalid(
                    "names of the host",
                    count + 1,
                    "at most " + (Limits.MAX_ALIASES + 1)
                            + ", with those of its running maintenance; give each host a start of its own");
        }
    }

    private void aliases(MaintenanceScope scope, List<String> aliases) {
        aliasCount(aliases.size());
        for (String alias : aliases) {
            if (scope.getHost().isEmpty()) {
                throw Rejection.invalid("aliases", alias, "none, since only a host has further names");
            }
            rules.host("aliases", alias);
        }
    }

    private static void keep(int keep) {
        if (keep < 0 || keep > Limits.MAX_KEEP) {
            throw Rejection.invalid("keep", Integer.toUnsignedLong(keep), "at most " + Limits.MAX_KEEP);
        }
    }

    private void mayEmpty(List<String> services) {
        if (services.size() > Limits.MAX_NAMED_SERVICES) {
            throw Rejection.invalid("may_empty", services.size(), "at most " + Limits.MAX_NAMED_SERVICES + " services");
        }
        for (String service : services) {
            int slash = service.indexOf('/');
            if (slash < 1) {
                throw Rejection.invalid("may_empty", service, "namespace/service");
            }
            rules.service(service.substring(0, slash), service.substring(slash + 1));
        }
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
        if (CoverageRules.isExempt(scope.getNamespace())) {
            throw Rejection.invalid(
                    "namespace", scope.getNamespace(), "another one, since maintenance never covers muster and locks");
        }
    }
}
