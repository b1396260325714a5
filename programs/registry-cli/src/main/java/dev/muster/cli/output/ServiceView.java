// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import com.google.gson.JsonObject;
import dev.muster.host.control.ReleaseList;
import dev.muster.hosts.ServiceOperator;
import dev.muster.planner.step.Message;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;

/** Formats the results of the commands that operate a service on its hosts. Stateless. */
public final class ServiceView {
    private static final Columns<Message.Outcome> OUTCOMES = Columns.<Message.Outcome>none()
            .text("HOST", Message.Outcome::host)
            .text("RESULT", ServiceView::result)
            .text("RELEASE", Message.Outcome::release);

    private static final Columns<Release> RELEASES = Columns.<Release>none()
            .text("HOST", Release::host)
            .text("RELEASE", row -> row.entry().release())
            .text("STATE", row -> row.entry().state())
            .text("TIME", row -> UnitView.moment(row.entry().atMillis()))
            .text("LABEL", row -> row.entry().attribution().label())
            .text("DEPLOYED BY", row -> row.entry().attribution().by())
            .text("CAUSE", row -> row.entry().cause());

    private record Release(String host, ReleaseList.Entry entry) {}

    private ServiceView() {}

    /** Prints what a command has done on each host. */
    public static void printChange(
            String service, boolean isDryRun, int exitCode, ServiceOperator.Result result, Output output) {
        output.list(
                OUTCOMES,
                result.hosts(),
                () -> new JsonFields()
                        .text("service", service)
                        .flag("dryRun", isDryRun)
                        .number("exitCode", exitCode)
                        .array(
                                "hosts",
                                result.hosts().stream()
                                        .map(host -> new JsonFields()
                                                .text("host", host.host())
                                                .text("result", result(host))
                                                .text("release", host.release())
                                                .toObject())
                                        .toList())
                        .texts("plan", result.plan())
                        .toObject());
    }

    private static String result(Message.Outcome outcome) {
        return outcome.effect().name().toLowerCase(Locale.ROOT);
    }

    /** Prints the releases of each host. */
    public static void printHistory(String service, Map<String, ReleaseList> byHost, Output output) {
        List<Release> rows = byHost.entrySet().stream()
                .flatMap(host -> host.getValue().releases().stream().map(entry -> new Release(host.getKey(), entry)))
                .toList();
        output.list(
                RELEASES,
                rows,
                () -> new JsonFields()
                        .text("service", service)
                        .array("releases", rows.stream().map(ServiceView::json).toList())
                        .toObject());
    }

    private static JsonObject json(Release row) {
        ReleaseList.Entry entry = row.entry();
        return new JsonFields()
                .text("host", row.host())
                .text("release", entry.release())
                .text("state", entry.state())
                .time("time", Instant.ofEpochMilli(entry.atMillis().orElse(0L)))
                .text("label", entry.attribution().label())
                .text("deployedBy", entry.attribution().by())
                .text("cause", entry.cause())
                .toObject();
    }

    /** Returns what prints a line of a log with its host. It is thread-safe. */
    public static BiConsumer<String, String> logPrinter(Format format, Console console) {
        return (host, line) -> console.data(
                switch (format) {
                    case TABLE, WIDE -> host + " | " + TerminalText.line(line);
                    case SIMPLE -> host + "\t" + TerminalText.cell(line);
                    case JSON ->
                        JsonText.line(new JsonFields()
                                .text("host", host)
                                .text("line", line)
                                .toObject());
                });
    }
}
