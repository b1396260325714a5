// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import com.google.gson.JsonObject;
import dev.muster.client.Maintenance;
import dev.muster.client.MaintenanceAdmin.Entry;
import dev.muster.client.MaintenanceAdmin.Phase;
import dev.muster.client.MaintenanceScope;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/** Prints maintenance entries as tables, messages and JSON. Stateless. */
public final class MaintenanceView {
    private static final int MAX_MENTIONED = 5;
    private static final Columns<Entry> COLUMNS = Columns.<Entry>none()
            .text("SCOPE", entry -> entry.maintenance().scope().toString())
            .text("STATE", MaintenanceView::phase)
            .number("INSTANCES", entry -> Integer.toString(entry.instances()))
            .time("START", entry -> entry.maintenance().start())
            .text(
                    "END",
                    entry -> entry.maintenance().end().map(Columns::seconds).orElse(""),
                    entry -> end(entry.maintenance()))
            .text("ACTOR", entry -> entry.maintenance().actor())
            .text("REASON", entry -> entry.maintenance().reason())
            .details("START");

    private MaintenanceView() {}

    public static void list(Output output, List<Entry> entries) {
        output.list(COLUMNS, entries, () -> document(entries));
        if (entries.isEmpty()) {
            output.printMessage("nothing is in maintenance");
        }
    }

    public static void started(Output output, Maintenance started, List<String> aliases, int instances) {
        JsonObject document = json(new Entry(started, instances, true, Phase.ACTIVE));
        if (!aliases.isEmpty()) {
            document.asMap()
                    .putAll(new JsonFields()
                            .texts("aliases", aliases)
                            .toObject()
                            .asMap());
        }
        output.result(
                started.scope() + (aliases.isEmpty() ? "" : " (also " + String.join(", ", aliases) + ")")
                        + " is in maintenance until "
                        + started.end().map(Columns::seconds).orElse("it is ended") + ", with " + instances(instances),
                List.of(Integer.toString(instances), end(started)),
                () -> document);
    }

    public static String describe(Maintenance running) {
        return "the maintenance of " + running.scope() + " ("
                + (running.reason().isEmpty() ? "no reason" : '"' + running.reason() + '"') + ", by " + running.actor()
                + ", "
                + running.end().map(end -> "until " + Columns.seconds(end)).orElse("without an end") + ")";
    }

    /** Prints that maintenance has ended and, if known, how many of its instances other maintenance still covers. */
    public static void ended(Output output, List<MaintenanceScope> scopes, OptionalLong covered) {
        JsonFields fields = fields(scopes.get(0));
        if (scopes.size() > 1) {
            fields.texts("hosts", scopes.stream().map(MaintenanceScope::host).toList());
        }
        covered.ifPresent(count -> fields.number("stillCovered", count));
        output.result(
                "ended the maintenance of "
                        + scopes.stream().map(MaintenanceScope::toString).collect(Collectors.joining(", ")),
                List.of(covered.isPresent() ? Long.toString(covered.getAsLong()) : ""),
                fields::toObject);
        if (covered.orElse(0) > 0) {
            output.printMessage("note: other maintenance still covers " + instances(covered.getAsLong())
                    + "; see 'muster maintenance ls'");
        }
    }

    /** Names running maintenance in one line on standard error. */
    public static void mention(Output output, List<Entry> entries) {
        if (!entries.isEmpty()) {
            String named = entries.stream()
                    .limit(MAX_MENTIONED)
                    .map(entry -> entry.maintenance().scope().toString())
                    .collect(Collectors.joining(", "));
            output.printMessage("in maintenance: " + andMore(named, entries.size() - MAX_MENTIONED)
                    + "; see 'muster maintenance ls'");
        }
    }

    public static String andMore(String named, int more) {
        return more > 0 ? named + " and " + more + " more" : named;
    }

    /** Adds running maintenance, if there is any, to the document of another command. */
    public static JsonObject addTo(JsonObject document, List<Entry> entries) {
        if (!entries.isEmpty()) {
            document.asMap().putAll(document(entries).asMap());
        }
        return document;
    }

    private static JsonObject document(List<Entry> entries) {
        return new JsonFields()
                .array(
                        "maintenance",
                        entries.stream().map(MaintenanceView::json).toList())
                .toObject();
    }

    private static JsonObject json(Entry entry) {
        Maintenance maintenance = entry.maintenance();
        JsonFields fields = fields(maintenance.scope())
                .text("state", phase(entry))
                .number("instances", entry.instances())
                .text("reason", maintenance.reason())
                .text("actor", maintenance.actor())
                .time("start", maintenance.start());
        maintenance.end().ifPresent(end -> fields.time("end", end));
        return fields.toObject();
    }

    private static JsonFields fields(MaintenanceScope scope) {
        return new JsonFields()
                .text("host", scope.host())
                .text("namespace", scope.namespace())
                .text("service", scope.service())
                .text("id", scope.id());
    }

    private static String phase(Entry entry) {
        return entry.phase().name().toLowerCase(Locale.ROOT);
    }

    private static String end(Maintenance maintenance) {
        return maintenance.end().map(Instant::toString).orElse("");
    }

    private static String instances(long count) {
        return count + (count == 1 ? " instance" : " instances");
    }
}
