// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import dev.muster.config.DurationText;
import dev.muster.host.control.UnitPhase;
import dev.muster.host.control.UnitStatus;
import dev.muster.host.control.UnitStatus.Maintenance;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the units of a keeper as table rows. Stateless. */
public final class UnitView {
    private static final Columns<UnitStatus> FIRST_COLUMNS = Columns.<UnitStatus>none()
            .text("UNIT", UnitStatus::unit)
            .text("KIND", unit -> unit.kind().orElse(""))
            .text("PHASE", UnitStatus::phase)
            .number("PID", unit -> number(unit.pid()))
            .text("SINCE", unit -> moment(unit.sinceMillis()))
            .number("STARTS", unit -> number(unit.starts()))
            .text("WANTED", unit -> unit.wanted().orElse(true) ? "yes" : "no");

    public static final Columns<UnitStatus> COLUMNS = withNotes(FIRST_COLUMNS);

    private UnitView() {}

    private static Columns<UnitStatus> withNotes(Columns<UnitStatus> columns) {
        return columns.optionalText("PAUSED UNTIL", unit -> moment(unit.pausedUntilMillis()))
                .optionalText("ROUTES", UnitView::routes)
                .details("KIND", "SINCE")
                .optionalText("NOTE", UnitStatus::note);
    }

    /** Returns the columns for a terminal. A piped table lacks the additional ones, because scripts may parse it. */
    public static Columns<UnitStatus> forTerminal() {
        return withMemory(withNotes(FIRST_COLUMNS
                .optionalText("VERSION", unit -> unit.version().orElse(""))
                .optionalText("PORT", UnitView::ports)
                .optionalText("RESIDENT", UnitView::resident)
                .optionalText("MAINTENANCE", UnitView::maintenance)));
    }

    private static String maintenance(UnitStatus unit) {
        return unit.maintenance()
                .filter(state -> state == Maintenance.YES || state == Maintenance.UNKNOWN)
                .map(Maintenance::text)
                .orElse("");
    }

    private static String resident(UnitStatus unit) {
        String used = bytes(unit.memoryBytes());
        String limit = bytes(unit.memoryLimitBytes());
        return used.isEmpty() || limit.isEmpty() ? used : used + " of " + limit;
    }

    private static String bytes(Optional<Long> value) {
        return isBlank(value) ? "" : Bytes.human(value.orElseThrow());
    }

    /** Formats the ports of a unit. Omits them if it is down: it keeps its last ports, but nothing listens there. */
    private static String ports(UnitStatus unit) {
        if (unit.phase().equals(UnitPhase.DOWN) || unit.phase().equals(UnitPhase.GAVE_UP)) {
            return "";
        }
        Map<String, Integer> ports = unit.ports().orElse(Map.of());
        return ports.keySet().stream()
                .sorted()
                .map(name -> (ports.size() == 1 ? "" : name + "=") + ports.get(name))
                .collect(Collectors.joining(","));
    }

    /** Returns the columns of a table that is not written to a terminal: those for scripts, which never change, plus the memory column. */
    public static Columns<UnitStatus> withMemory() {
        return withMemory(COLUMNS);
    }

    private static Columns<UnitStatus> withMemory(Columns<UnitStatus> columns) {
        return columns.optionalText(
                "MEMORY",
                unit -> unit.sizes().orElse(List.of()).stream()
                        .map(size -> size.option() + " (" + size.origin() + ")")
                        .collect(Collectors.joining(", ")));
    }

    /** Returns the remarks about a unit that are too long for a table cell, one line each. */
    public static Stream<String> remarks(UnitStatus unit) {
        String memoryIncident = unit.memoryIncident().orElse("");
        String deployment = unit.deployment().orElse("");
        return Stream.of(
                        unit.probe().orElse(""),
                        unit.probeWarning().orElse(""),
                        memoryIncident.isEmpty()
                                ? ""
                                : "it had a memory error or needs too much memory, and was not replaced; see 'muster keeper incident "
                                        + memoryIncident + "'",
                        unit.second().isEmpty() ? "" : describe(unit.second().get()),
                        unit.changed().orElse(false)
                                ? "its manifest has changes that apply at its next start; see 'muster keeper apply'"
                                : "",
                        deployment.isEmpty() ? "" : "a deployment is " + deployment,
                        deployment.isEmpty() && unit.preparing().orElse(false) ? "its command before is running" : "",
                        unit.withheld().orElse(false)
                                ? "its last deployment was not completed, so it keeps its former manifest; "
                                        + "see 'muster keeper apply'"
                                : "",
                        unit.undefined().orElse(false)
                                ? "no valid manifest defines it any more; see 'muster keeper apply --prune'"
                                : "",
                        unit.capHasNoEffect().orElse(false)
                                ? "memory.cap has no effect, because the keeper sees no JVM; memory.limit works for any program"
                                : "",
                        unit.memoryLimitBytes().isPresent()
                                        && unit.memoryBytes().equals(Optional.of(0L))
                                ? "memory.limit has no effect, because the keeper cannot read /proc/PID/smaps_rollup of its processes"
                                : "",
                        unit.unwatched().orElse(""))
                .filter(remark -> !remark.isEmpty())
                .map(remark -> unit.unit() + ": " + remark);
    }

    private static String describe(UnitStatus.SecondProcess second) {
        return "its " + second.role() + ", pid "
                + second.pid().map(String::valueOf).orElse("") + ", is " + second.phase()
                + (second.probe().isEmpty() ? "" : "; " + second.probe());
    }

    /** Returns the routes of a proxy, and the time since the registry last confirmed each one. */
    private static String routes(UnitStatus unit) {
        return unit.routes().orElse(List.of()).stream()
                .map(route -> route.route() + " " + age(route.ageMillis()))
                .collect(Collectors.joining(", "));
    }

    private static String age(Optional<Long> millis) {
        return millis.isEmpty() ? "none" : DurationText.human(Duration.ofMillis(millis.get())) + " old";
    }

    private static String number(Optional<Long> value) {
        return isBlank(value) ? "" : value.orElseThrow().toString();
    }

    /** Formats epoch milliseconds. */
    static String moment(Optional<Long> millis) {
        return isBlank(millis) ? "" : Columns.seconds(Instant.ofEpochMilli(millis.orElseThrow()));
    }

    /** Returns whether the cell of a number stays empty: the keeper has omitted it, or has sent 0 for "none". */
    private static boolean isBlank(Optional<Long> value) {
        return value.isEmpty() || value.get() == 0;
    }
}
