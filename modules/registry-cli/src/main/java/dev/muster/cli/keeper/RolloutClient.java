// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.keeper;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.Columns;
import dev.muster.cli.output.JsonFields;
import dev.muster.cli.output.Output;
import dev.muster.cli.output.TerminalText;
import dev.muster.cli.output.UnitView;
import dev.muster.host.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Asks the keeper for a rollout or a shutdown, and shows its progress. The keeper goes on if the command ends. Not thread-safe. */
final class RolloutClient {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration FIRST_PROBE_WAIT = Duration.ofSeconds(2);
    private static final Duration SHUTDOWN_MARGIN = Duration.ofSeconds(15);
    private static final String STALLED = "the registry or a proxy does not confirm a switch, so no process is "
            + "stopped. The keeper goes on when it gets an answer, or after 'muster " + "keeper apply --force'";
    private static final Columns<JsonObject> COLUMNS = Columns.<JsonObject>none()
            .text("UNIT", change -> UnitView.text(change, "unit"))
            .text("ACTION", change -> UnitView.text(change, "action"));

    private final Context context;
    private final KeeperSocket keeper;

    RolloutClient(Context context, KeeperSocket keeper) {
        this.context = context;
        this.keeper = keeper;
    }

    /** Sends {@code apply}, {@code replace} or {@code rollback}. */
    ExitCode run(JsonObject request) {
        JsonObject plan = submit(request);
        if (plan.has("invalid")) {
            UnitView.texts(plan, "invalid").forEach(context.output()::printMessage);
            throw new CliException(ExitCode.INVALID, "a manifest is invalid, so nothing was changed");
        }
        JsonElement id = plan.remove("rollout");
        JsonElement exposure = plan.remove("exposure");
        List<JsonObject> changes = UnitView.objects(plan, "changes");
        if (plan.has("release")) {
            context.output().printMessage("the target is release " + UnitView.text(plan, "release"));
        }
        print(plan, changes);
        if (exposure != null) {
            context.output().printMessage("warning: " + exposure.getAsString());
        }
        if (id == null) {
            return changes.isEmpty() ? ExitCode.OK : ExitCode.DIFFERS;
        }
        follow(id.getAsString());
        return ExitCode.OK;
    }

    /** Sends a request until no earlier deployment runs. */
    JsonObject submit(JsonObject request) {
        JsonObject answer = keeper.send(request);
        if (answer.has("busy")) {
            context.output().printMessage("waiting for the end of an earlier deployment; 'muster keeper ps' shows it");
        }
        while (answer.has("busy")) {
            if (UnitView.text(answer, "state").equals("stalled")) {
                throw new CliException(
                        ExitCode.ERROR, "nothing was changed, because an earlier deployment waits: " + STALLED);
            }
            if (answer.has("to")) {
                // The running rollback is the one that this command repeats.
                request.add("to", answer.get("to"));
            }
            pause("interrupted; this command has changed nothing");
            answer = keeper.send(request);
        }
        return answer;
    }

    private void print(JsonObject plan, List<JsonObject> changes) {
        Output output = context.output();
        if (!output.isTable()) {
            output.list(COLUMNS, changes, () -> plan);
        } else if (changes.isEmpty()) {
            context.console().data("nothing to change");
        } else {
            for (JsonObject change : changes) {
                context.console()
                        .data(TerminalText.line(UnitView.text(change, "action") + " " + UnitView.text(change, "unit")
                                + " (" + UnitView.text(change, "way") + ")"));
                UnitView.texts(change, "differences")
                        .forEach(line -> context.console().data("  " + TerminalText.line(line)));
            }
        }
        UnitView.texts(plan, "remarks").forEach(output::printMessage);
    }

    private void follow(String id) {
        int shown = 0;
        while (true) {
            JsonObject progress = progress(id, shown);
            List<String> lines = UnitView.texts(progress, "lines");
            lines.forEach(context.output()::printMessage);
            shown += lines.size();
            switch (UnitView.text(progress, "state")) {
                case "done" -> {
                    warnings(id, progress).forEach(context.output()::printMessage);
                    return;
                }
                case "failed" -> throw failure(progress);
                case "stalled" -> throw new CliException(ExitCode.ERROR, "the outcome is not known yet: " + STALLED);
                default ->
                    pause("interrupted; the keeper continues the deployment. See 'muster keeper ps'"
                            + " and 'muster keeper cancel'");
            }
        }
    }

    /** Waits briefly for the first probes of units without a process. Nothing here makes the command fail. */
    private List<String> warnings(String id, JsonObject done) {
        Deadline deadline = context.deadline(FIRST_PROBE_WAIT);
        JsonObject latest = done;
        try {
            while (UnitView.text(latest, "probing").equals("true") && !deadline.isExpired()) {
                pause("interrupted");
                latest = progress(id, 0);
            }
        } catch (CliException e) {
            context.output().printMessage("the results of the first probes are not known; see 'muster keeper ps'");
        }
        return UnitView.texts(latest, "warnings");
    }

    private JsonObject progress(String id, int from) {
        JsonObject request =
                new JsonFields().text("do", "progress").text("rollout", id).toObject();
        request.addProperty("from", from);
        try {
            return keeper.send(request);
        } catch (CliException e) {
            throw new CliException(
                    ExitCode.ERROR,
                    "the outcome is unknown: " + e.getMessage()
                            + ". The next keeper completes the present unit, and 'muster keeper apply' the others",
                    e);
        }
    }

    private CliException failure(JsonObject progress) {
        List<String> log = UnitView.texts(progress, "log");
        if (!log.isEmpty()) {
            context.output().printMessage("the last lines of its log:");
            log.forEach(line -> context.output().printMessage("| " + line.replace("\t", "    ")));
        }
        if (!log.isEmpty() && progress.has("logHint")) {
            context.output().printMessage(UnitView.text(progress, "logHint"));
        }
        return new CliException(ExitCode.ERROR, UnitView.text(progress, "failure"));
    }

    /** Returns when all units are down. */
    void shutDown() {
        JsonObject request = new JsonFields().text("do", "shutdown").toObject();
        JsonObject answer = keeper.send(request);
        Deadline deadline = context.deadline(
                SHUTDOWN_MARGIN.plusMillis(answer.get("longestMillis").getAsLong()));
        String shown = "";
        while (!answer.get("done").getAsBoolean()) {
            String running = String.join(", ", UnitView.texts(answer, "running"));
            if (deadline.isExpired()) {
                throw new CliException(
                        ExitCode.ERROR, "not ended after drain and grace: " + running + "; see 'muster keeper ps'");
            }
            if (!running.isEmpty() && !running.equals(shown)) {
                context.output().printMessage("waiting for the end of " + running);
            }
            shown = running;
            pause("interrupted; the keeper continues the shutdown");
            answer = keeper.send(request);
        }
        List<String> unknown = UnitView.texts(answer, "unknown");
        if (!unknown.isEmpty()) {
            throw new CliException(
                    ExitCode.ERROR,
                    "not stopped, because the keeper cannot adopt them: " + String.join(", ", unknown)
                            + "; see 'muster keeper ps'");
        }
    }

    private void pause(String ifInterrupted) {
        if (context.stop().await(new CompletableFuture<>(), POLL_INTERVAL)) {
            throw new CliException(ExitCode.ERROR, ifInterrupted);
        }
    }
}
