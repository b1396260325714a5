// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.muster.config.DurationText;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Formats the units of a keeper as table rows. The input is the JSON answer of the keeper. Stateless. */
public final class UnitView {
    private static final Columns<JsonObject> FIRST_COLUMNS = Columns.<JsonObject>none()
            .text("UNIT", unit -> text(unit, "unit"))
            .text("KIND", unit -> text(unit, "kind"))
            .text("PHASE", unit -> text(unit, "phase"))
            .number("PID", unit -> number(unit, "pid"))
            .text("SINCE", unit -> moment(unit, "sinceMillis"))
            .number("STARTS", unit -> number(unit, "starts"))
            .text("WANTED", unit -> text(unit, "wanted").equals("false") ? "no" : "yes");

    public static final Columns<JsonObject> COLUMNS = withNotes(FIRST_COLUMNS);

    private UnitView() {}

    private static Columns<JsonObject> withNotes(Columns<JsonObject> columns) {
        return columns.optionalText("PAUSED UNTIL", unit -> moment(unit, "pausedUntilMillis"))
                .optionalText("ROUTES", UnitView::routes)
                .details("KIND", "SINCE")
                .optionalText("NOTE", unit -> text(unit, "note"));
    }

    /** Returns the columns for a terminal. Scripts may read a table in a pipe, so that has no further ones. */
    public static Columns<JsonObject> forTerminal() {
        return withMemory(withNotes(FIRST_COLUMNS
                .optionalText("VERSION", unit -> text(unit, "version"))
                .optionalText("PORT", UnitView::ports)
                .optionalText("RESIDENT", UnitView::resident)
                .optionalText(
                        "MAINTENANCE",
                        unit -> text(unit, "maintenance").matches("yes|unknown") ? text(unit, "maintenance") : "")));
    }

    private static String resident(JsonObject unit) {
        String used = bytes(unit, "memoryBytes");
        String limit = bytes(unit, "memoryLimitBytes");
        return used.isEmpty() || limit.isEmpty() ? used : used + " of " + limit;
    }

    private static String bytes(JsonObject unit, String name) {
        return number(unit, name).isEmpty() ? "" : Bytes.human(unit.get(name).getAsLong());
    }

    /** A unit that is down keeps its last ports, at which nothing listens. */
    private static String ports(JsonObject unit) {
        JsonObject ports = unit.getAsJsonObject("ports");
        if (ports == null || text(unit, "phase").matches("down|gave-up")) {
            return "";
        }
        return ports.keySet().stream()
                .sorted()
                .map(name -> (ports.size() == 1 ? "" : name + "=") + text(ports, name))
                .collect(Collectors.joining(","));
    }

    /** Returns the columns for people. Those for scripts never change. */
    public static Columns<JsonObject> withMemory() {
        return withMemory(COLUMNS);
    }

    private static Columns<JsonObject> withMemory(Columns<JsonObject> columns) {
        return columns.optionalText(
                "MEMORY",
                unit -> unit.has("sizes")
                        ? objects(unit, "sizes").stream()
                                .map(size -> text(size, "option") + " (" + text(size, "origin") + ")")
                                .collect(Collectors.joining(", "))
                        : "");
    }

    /** Returns what is too long for a cell, one line each. */
    public static Stream<String> remarks(JsonObject unit) {
        JsonObject second = unit.getAsJsonObject("second");
        return Stream.of(
                        text(unit, "probe"),
                        text(unit, "probeWarning"),
                        text(unit, "memoryIncident").isEmpty()
                                ? ""
                                : "it had a memory error or needs too much memory, and was not replaced; see 'muster keeper incident "
                                        + text(unit, "memoryIncident") + "'",
                        second == null
                                ? ""
                                : "its " + text(second, "role") + ", pid " + text(second, "pid") + ", is "
                                        + text(second, "phase")
                                        + (text(second, "probe").isEmpty() ? "" : "; " + text(second, "probe")),
                        text(unit, "changed").equals("true")
                                ? "its manifest has changes that apply at its next start; see 'muster keeper apply'"
                                : "",
                        text(unit, "deployment").isEmpty() ? "" : "a deployment is " + text(unit, "deployment"),
                        text(unit, "deployment").isEmpty()
                                        && text(unit, "preparing").equals("true")
                                ? "its command before is running"
                                : "",
                        text(unit, "withheld").equals("true")
                                ? "its last deployment was not completed, so it keeps its former manifest; "
                                        + "see 'muster keeper apply'"
                                : "",
                        text(unit, "undefined").equals("true")
                                ? "no valid manifest defines it any more; see 'muster keeper apply --prune'"
                                : "",
                        text(unit, "capHasNoEffect").equals("true")
                                ? "memory.cap has no effect, because the keeper sees no JVM; memory.limit works for any program"
                                : "",
                        unit.has("memoryLimitBytes")
                                        && text(unit, "memoryBytes").equals("0")
                                ? "memory.limit has no effect, because the keeper cannot read /proc/PID/smaps_rollup of its processes"
                                : "",
                        text(unit, "unwatched"))
                .filter(remark -> !remark.isEmpty())
                .map(remark -> text(unit, "unit") + ": " + remark);
    }

    /** Returns the units in an answer of the keeper. */
    public static List<JsonObject> units(JsonObject answer) {
        return objects(answer, "units");
    }

    /** Returns why the keeper cannot reach the registry. Empty if it can, or if the keeper has release 0.1.0. */
    public static String registry(JsonObject answer) {
        return text(answer, "registry");
    }

    /** Returns the routes of a proxy, and the time since the registry last confirmed each one. */
    private static String routes(JsonObject unit) {
        return unit.has("routes")
                ? objects(unit, "routes").stream()
                        .map(route -> text(route, "route") + " " + age(text(route, "ageMillis")))
                        .collect(Collectors.joining(", "))
                : "";
    }

    private static String age(String millis) {
        return millis.isEmpty() ? "none" : DurationText.human(Duration.ofMillis(Long.parseLong(millis))) + " old";
    }

    /** Returns an array of texts; empty if it is missing. */
    public static List<String> texts(JsonObject answer, String name) {
        return answer.has(name)
                ? answer.getAsJsonArray(name).asList().stream()
                        .map(JsonElement::getAsString)
                        .toList()
                : List.of();
    }

    /** Returns an array of objects. */
    public static List<JsonObject> objects(JsonObject answer, String name) {
        return StreamSupport.stream(answer.getAsJsonArray(name).spliterator(), false)
                .map(JsonElement::getAsJsonObject)
                .toList();
    }

    /** Returns a field as text; empty if it is missing. */
    public static String text(JsonObject object, String name) {
        JsonElement value = object.get(name);
        return value == null || value.isJsonNull() ? "" : value.getAsString();
    }

    /** Returns a number, or an empty string for 0, which stands for a missing value. */
    static String number(JsonObject object, String name) {
        String text = text(object, name);
        return text.equals("0") ? "" : text;
    }

    static String moment(JsonObject object, String name) {
        String millis = number(object, name);
        return millis.isEmpty() ? "" : Columns.seconds(Instant.ofEpochMilli(Long.parseLong(millis)));
    }
}
