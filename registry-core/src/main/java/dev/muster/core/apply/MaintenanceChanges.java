// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.core.maintenance.MaintenanceCoverage;
import dev.muster.core.maintenance.Scope;
import dev.muster.core.validation.MaintenanceValidation;
import dev.muster.internal.v1.AdvanceMaintenance;
import dev.muster.internal.v1.MaintenanceEntry;
import dev.muster.v1.EndMaintenanceRequest;
import dev.muster.v1.EventType;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.MaintenanceRecord;
import dev.muster.v1.Reason;
import dev.muster.v1.Result;
import dev.muster.v1.StartMaintenanceRequest;
import dev.muster.v1.StartMaintenanceResponse;
import java.util.Objects;

/**
 * Starts and ends maintenance. Stateless.
 *
 * <p>Start and end times come from the stamps of the commands. The clock of the registry is unsuitable: after a long
 * idle period it can be hours behind, and timed maintenance would end at once.
 */
final class MaintenanceChanges {
    private static final InstanceKey BEFORE_ALL = InstanceKey.getDefaultInstance();

    private MaintenanceChanges() {}

    static CommandResult start(Draft draft, StartMaintenanceRequest request) {
        draft.rules().maintenance().start(request);
        MaintenanceCoverage extent = draft.maintenance.extent(
                Scope.of(request.getScope()),
                request.getAliasesList(),
                draft.rules().past().hasMaintenanceGuards());
        MaintenanceValidation.aliasCount(extent.scopes().size() - 1);
        MaintenanceGuard.checkExclusive(draft, extent, request);
        MaintenanceGuard.check(draft, extent, request);
        MaintenanceEntry before = draft.maintenance.entry(extent.scope());
        MaintenanceEntry entry = store(draft, extent, extent.scope(), request);
        for (String alias : entry.getRecord().getAliasesList()) {
            store(draft, extent, Scope.ofHost(alias), request);
        }
        if (request.getConfirmed() && before != null && !before.getRecord().getConfirmed()) {
            OutageChanges.forgetConfirmed(draft);
        }
        if (!entry.equals(before)) {
            MaintenanceSweep.step(draft, entry);
        }
        return CommandResult.of(Result.newBuilder()
                .setStartMaintenance(StartMaintenanceResponse.newBuilder()
                        .setHeader(draft.header())
                        .setMaintenance(entry.getRecord()))
                .build());
    }

    private static MaintenanceEntry store(
            Draft draft, MaintenanceCoverage extent, Scope scope, StartMaintenanceRequest request) {
        MaintenanceEntry known = draft.maintenance.entry(scope);
        if (known == null && draft.maintenance.size() >= Limits.MAX_MAINTENANCES) {
            throw Rejection.limit(
                    "maintenance records",
                    Limits.MAX_MAINTENANCES,
                    "end some, or use one for a host or a service instead of one for each instance");
        }
        long now = draft.command().getStamp().getTimeMillis();
        boolean goesOn = known != null && !known.getEnded();
        MaintenanceEntry.Builder entry = known != null && goesOn
                ? known.toBuilder()
                : MaintenanceEntry.newBuilder().setPosition(BEFORE_ALL);
        MaintenanceRecord record = MaintenanceRecord.newBuilder()
                .setScope(scope.toProto())
                .setReason(request.getReason())
                .setActor(draft.actor())
                .setConfirmed(request.getConfirmed() || entry.getRecord().getConfirmed())
                .setStartMillis(goesOn ? entry.getRecord().getStartMillis() : now)
                .setEndMillis(request.getDurationMillis() == 0 ? 0 : now + request.getDurationMillis())
                .addAllAliases(extent.aliasesOf(scope))
                .build();
        if (extent.withWorkers() && !entry.getCoversWorkers()) {
            entry.setCoversWorkers(true).setPosition(BEFORE_ALL);
        }
        MaintenanceEntry next = entry.setRecord(record).build();
        if (!next.equals(known)) {
            draft.maintenance = draft.maintenance.with(next);
            String cause = "maintenance of " + scope + (goesOn ? " was changed" : " has started")
                    + (request.getReason().isEmpty() ? "" : ": " + request.getReason());
            draft.emit(EventType.EVENT_TYPE_MAINTENANCE_STARTED, cause).setMaintenance(record);
        }
        return next;
    }

    static CommandResult end(Draft draft, EndMaintenanceRequest request) {
        draft.rules().maintenance().end(request);
        Scope scope = Scope.of(request.getScope());
        MaintenanceEntry known = draft.maintenance.entry(scope);
        if (known == null && !draft.maintenance.isPending(scope)) {
            throw Rejection.of(
                    Reason.REASON_NOT_FOUND,
                    "there is no maintenance of " + scope
                            + " (expected: the scope with which it was started; see the list of maintenance)");
        }
        if (known != null && !known.getEnded()) {
            MaintenanceSweep.step(draft, end(draft, known.getRecord(), ""));
        }
        return draft.response(Result.END_MAINTENANCE_FIELD_NUMBER);
    }

    static CommandResult advance(Draft draft, AdvanceMaintenance request) {
        draft.rules().rejectUnknownFields(request, "advance_maintenance");
        MaintenanceRecord due =
                draft.maintenance.firstDue(draft.command().getStamp().getTimeMillis());
        MaintenanceEntry next =
                due == null ? draft.maintenance.firstPending() : end(draft, due, ", because its time is over");
        if (next != null) {
            MaintenanceSweep.step(draft, next);
        }
        return CommandResult.EMPTY;
    }

    /** Ends the maintenance for its scope and all aliases of its host. Returns the entry of this record. */
    private static MaintenanceEntry end(Draft draft, MaintenanceRecord record, String why) {
        MaintenanceEntry ended = endOne(draft, Scope.of(record.getScope()), why);
        for (String alias : record.getAliasesList()) {
            endOne(draft, Scope.ofHost(alias), why);
        }
        return ended;
    }

    private static MaintenanceEntry endOne(Draft draft, Scope scope, String why) {
        MaintenanceEntry ended = Objects.requireNonNull(draft.maintenance.entry(scope)).toBuilder()
                .setEnded(true)
                .setPosition(BEFORE_ALL)
                .build();
        draft.maintenance = draft.maintenance.with(ended);
        draft.emit(EventType.EVENT_TYPE_MAINTENANCE_ENDED, "maintenance of " + scope + " has ended" + why)
                .setMaintenance(ended.getRecord());
        return ended;
    }
}
