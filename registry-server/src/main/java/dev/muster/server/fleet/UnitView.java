// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import dev.muster.config.system.UnitReport;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.v1.UnitState;
import java.util.List;
import java.util.Optional;

/**
 * A unit (a program that a keeper supervises) together with what the registry knows about its host. The list of units and the
 * list of problems both use this class, so that they describe a unit in the same way. Immutable.
 *
 * @param inMaintenance whether maintenance covers its host or its instance
 */
record UnitView(Machine machine, String name, UnitReport report, boolean inMaintenance) {
    private static final String READY = "ready";
    private static final String DOWN = "down";

    /** Returns the units of a machine. */
    static List<UnitView> of(VisibleFleet view, Machine machine) {
        return machine.units().stream()
                .map(unit -> new UnitView(
                        machine,
                        unit.name(),
                        unit.report(),
                        machine.inMaintenance()
                                || instanceOf(unit.report())
                                        .filter(view::isInMaintenance)
                                        .isPresent()))
                .toList();
    }

    /** The instance that the keeper registers for the unit. */
    Optional<InstanceName> instance() {
        return instanceOf(report);
    }

    private static Optional<InstanceName> instanceOf(UnitReport report) {
        String[] parts = report.instance().split("/", 3);
        return parts.length == 3
                ? Optional.of(new InstanceName(ServiceName.of(parts[0], parts[1]), parts[2]))
                : Optional.empty();
    }

    UnitState state() {
        UnitState state = switch (machine.keeper()) {
            case OLDER, REFUSED -> UnitState.UNIT_STATE_UNKNOWN;
            case LOST -> report.wanted() ? UnitState.UNIT_STATE_LOST : UnitState.UNIT_STATE_STOPPED;
            case PUBLISHES -> reportedState();
        };
        return inMaintenance && isTrouble(state) && state != UnitState.UNIT_STATE_UNKNOWN
                ? UnitState.UNIT_STATE_MAINTENANCE
                : state;
    }

    private UnitState reportedState() {
        if (report.fault() != UnitReport.Fault.NONE) {
            return UnitState.UNIT_STATE_FAILED;
        }
        if (!report.phase().equals(report.wanted() ? READY : DOWN)) {
            return UnitState.UNIT_STATE_CHANGING;
        }
        return report.wanted() ? UnitState.UNIT_STATE_OK : UnitState.UNIT_STATE_STOPPED;
    }

    /** Whether a unit in this state needs attention: true unless it runs properly, is stopped on purpose, or is in maintenance. */
    static boolean isTrouble(UnitState state) {
        return state != UnitState.UNIT_STATE_OK
                && state != UnitState.UNIT_STATE_STOPPED
                && state != UnitState.UNIT_STATE_MAINTENANCE;
    }

    /** Describes the fault as a phrase that follows the name of the unit, such as "is in a crash loop"; empty if there is no fault. */
    String faultText() {
        return switch (report.fault()) {
            case NONE -> "";
            case GAVE_UP -> "is given up";
            case CRASH_LOOP -> "is in a crash loop";
            case NOT_READY -> "has not been ready for too long";
            case INVALID -> "has an invalid or missing manifest";
        };
    }

    /**
     * Describes how the unit differs from its configuration files, as a phrase that follows the name of the unit, such as
     * "differs from its manifest"; empty if it does not differ.
     */
    String driftText() {
        return switch (report.drift()) {
            case NONE -> "";
            case MANIFEST -> "differs from its manifest";
            case VARIABLES -> "differs from its file of variables";
        };
    }
}
