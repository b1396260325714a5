// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import dev.muster.config.system.UnitReport;
import dev.muster.core.name.HostNames;
import dev.muster.v1.FleetUnit;
import dev.muster.v1.ListUnitsRequest;
import dev.muster.v1.ListUnitsResponse;
import dev.muster.v1.UnitState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the units of all keepers. Stateless. */
public final class UnitList {
    private static final UnitReport NO_REPORT = UnitReport.of(Map.of());

    private UnitList() {}

    public static ListUnitsResponse answer(VisibleFleet view, ListUnitsRequest request) {
        view.checkPermission(request);
        List<UnitView> units = new ArrayList<>();
        for (Machine machine : view.machines().all()) {
            if (request.getHost().isEmpty() || machine.aliases().contains(HostNames.canonical(request.getHost()))) {
                List<UnitView> named = UnitView.of(view, machine).stream()
                        .filter(unit -> isNamed(unit, request.getUnit()))
                        .toList();
                // List a placeholder for a host whose units are unknown, because it may run the requested unit.
                boolean isUnknown = !machine.isCurrent()
                        && named.isEmpty()
                        && (machine.units().isEmpty() || machine.keeper() != Machine.Keeper.LOST);
                units.addAll(
                        isUnknown ? List.of(new UnitView(machine, "", NO_REPORT, machine.inMaintenance())) : named);
            }
        }
        List<UnitView> troubled =
                units.stream().filter(unit -> UnitView.isTrouble(unit.state())).toList();
        Page<FleetUnit> page = Page.of(
                request.getTroubled() ? troubled : units,
                unit -> new SortKey(0, unit.machine().name() + " " + unit.name()),
                request.getPageToken(),
                request.getPageSize(),
                UnitList::describe);
        return ListUnitsResponse.newBuilder()
                .setHeader(view.header())
                .addAllUnits(page.entries())
                .setNextPageToken(page.nextToken())
                .setTotal(page.total())
                .setTroubled(troubled.size())
                .build();
    }

    private static boolean isNamed(UnitView unit, String name) {
        return name.isEmpty()
                || name.equals(unit.name())
                || name.equals(unit.report().manifest());
    }

    private static FleetUnit describe(UnitView unit) {
        UnitReport report = unit.report();
        Machine machine = unit.machine();
        UnitState state = unit.state();
        FleetUnit.Builder described = FleetUnit.newBuilder()
                .setHost(machine.name())
                .setUnit(unit.name())
                .setManifest(report.manifest())
                .setState(state)
                .setWanted(report.wanted())
                .setSinceMillis(machine.isCurrent() ? report.sinceMillis() : machine.sinceMillis())
                .setNote(note(unit));
        // Omit the reported details if the state is unknown: the keeper publishes no reports, and may
        // have deployed anything since the last one.
        if (state != UnitState.UNIT_STATE_UNKNOWN) {
            described.setPhase(report.phase()).setRelease(report.release()).setDeployedBy(report.deployedBy());
            unit.instance().ifPresent(instance -> described.setInstance(instance.toProto()));
        }
        return described.build();
    }

    private static String note(UnitView unit) {
        return switch (unit.machine().keeper()) {
            case LOST -> "its host has no keeper";
            case OLDER -> "its keeper is older than 0.8.0";
            case REFUSED -> "the registry refuses the reports of its keeper";
            case PUBLISHES ->
                Stream.of(unit.faultText(), unit.driftText(), unit.report().deploying() ? "is being deployed" : "")
                        .filter(text -> !text.isEmpty())
                        .collect(Collectors.joining(", "));
        };
    }
}
