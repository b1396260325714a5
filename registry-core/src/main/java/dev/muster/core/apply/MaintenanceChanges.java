// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.core.maintenance.Scope;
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

/**
 * Starts and ends maintenance. Stateless.
 *
 * <p>Its times are those of the stamps. The clock of the registry would not do: after a quiet night it is hours behind, and timed
 * maintenance would end at once.
 */
final class MaintenanceChanges {
    private static final InstanceKey BEFORE_ALL = InstanceKey.getDefaultInstance();

    private MaintenanceChanges() {}

    static CommandResult start(Draft draft, StartMaintenanceRequest request) {
        draft.rules().maintenance().start(request);
        Scope scope = Scope.of(request.getScope());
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
                .build();
        if (!record.equals(entry.getRecord())) {
            draft.maintenance = draft.maintenance.with(entry.setRecord(record).build());
            String cause = "maintenance of " + scope + (goesOn ? " was changed" : " has started")
                    + (request.getReason().isEmpty() ? "" : ": " + request.getReason());
            draft.emit(EventType.EVENT_TYPE_MAINTENANCE_STARTED, cause).setMaintenance(record);
            MaintenanceSweep.step(draft, entry.build());
        }
        return CommandResult.of(Result.newBuilder()
                .setStartMaintenance(StartMaintenanceResponse.newBuilder()
                        .setHeader(draft.header())
                        .setMaintenance(record))
                .build());
    }

    static CommandResult end(Draft draft, EndMaintenanceRequest request) {
        draft.rules().maintenance().end(request);
        Scope scope = Scope.of(request.getScope());
        MaintenanceEntry known = draft.maintenance.entry(scope);
        if (known == null) {
            throw Rejection.of(
                    Reason.REASON_NOT_FOUND,
                    "there is no maintenance of " + scope
                            + " (expected: the scope with which it was started; see the list of maintenance)");
        }
        if (!known.getEnded()) {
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

    private static MaintenanceEntry end(Draft draft, MaintenanceRecord record, String why) {
        MaintenanceEntry ended = MaintenanceEntry.newBuilder()
                .setRecord(record)
                .setEnded(true)
                .setPosition(BEFORE_ALL)
                .build();
        draft.maintenance = draft.maintenance.with(ended);
        draft.emit(
                        EventType.EVENT_TYPE_MAINTENANCE_ENDED,
                        "maintenance of " + Scope.of(record.getScope()) + " has ended" + why)
                .setMaintenance(record);
        return ended;
    }
}
