// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.keeper;

import com.google.gson.JsonObject;
import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.Columns;
import dev.muster.cli.output.Output;
import dev.muster.cli.output.TerminalText;
import dev.muster.host.Deadline;
import dev.muster.host.control.BusyAnswer;
import dev.muster.host.control.HistoryAnswer;
import dev.muster.host.control.ReleaseList;
import dev.muster.host.control.Request;
import dev.muster.host.control.RolloutAnswer;
import dev.muster.host.control.RolloutAnswer.Change;
import dev.muster.host.control.RolloutAnswer.Planned;
import dev.muster.host.control.RolloutProgress;
import dev.muster.host.control.RolloutState;
import dev.muster.host.control.ShutdownProgress;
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
    private static final Columns<Change> COLUMNS =
            Columns.<Change>none().text("UNIT", Change::unit).text("ACTION", Change::action);

    private final Context context;
    private final KeeperSocket keeper;

    RolloutClient(Context context, KeeperSocket keeper) {
        this.context = context;
        this.keeper = keeper;
    }

    /** Sends {@code apply}, {@code replace} or {@code rollback}. */
    ExitCode run(Request<RolloutAnswer> request) {
        Reply<RolloutAnswer> reply = submit(request);
        RolloutAnswer answer = reply.answer();
        if (answer.result() instanceof RolloutAnswer.Invalid invalid) {
            invalid.problems().forEach(context.output()::printMessage);
            throw new CliException(ExitCode.INVALID, "a manifest is invalid, so nothing was changed");
        }
        Planned plan = (Planned) answer.result();
        answer.release().ifPresent(release -> context.output().printMessage("the target is release " + release));
        print(plan, reply.json());
        answer.exposure().ifPresent(warning -> context.output().printMessage("warning: " + warning));
        if (plan.rollout().isEmpty()) {
            return plan.changes().isEmpty() ? ExitCode.OK : ExitCode.DIFFERS;
        }
        follow(plan.rollout().get());
        return ExitCode.OK;
    }

    /** Sends {@code history} until the keeper lists the releases. */
    Reply<ReleaseList> releases(Request.History request) {
        for (boolean isFirst = true; ; isFirst = false) {
            Reply<HistoryAnswer> reply = keeper.send(request);
            if (!(reply.answer() instanceof BusyAnswer busy)) {
                return new Reply<>((ReleaseList) reply.answer(), reply.json());
            }
            pauseAfter(busy, isFirst);
        }
    }

    /** Sends a request, and repeats it while the keeper answers that an earlier deployment is still running. */
    private Reply<RolloutAnswer> submit(Request<RolloutAnswer> first) {
        Request<RolloutAnswer> request = first;
        for (boolean isFirst = true; ; isFirst = false) {
            Reply<RolloutAnswer> reply = keeper.send(request);
            if (!(reply.answer().result() instanceof BusyAnswer busy)) {
                return reply;
            }
            if (busy.to().isPresent() && request instanceof Request.Rollback rollback) {
                // A rollback of the same manifest is running. Adopts its target release, so that a repeated command
                // does not roll back twice.
                request = rollback.withTarget(busy.to().get());
            }
            pauseAfter(busy, isFirst);
        }
    }

    /** Pauses before the next attempt. Fails if the earlier deployment has stalled. */
    private void pauseAfter(BusyAnswer busy, boolean isFirst) {
        if (isFirst) {
            context.output().printMessage("waiting for the end of an earlier deployment; 'muster keeper ps' shows it");
        }
        if (busy.state() == RolloutState.STALLED) {
            throw new CliException(
                    ExitCode.ERROR, "nothing was changed, because an earlier deployment waits: " + STALLED);
        }
        pause("interrupted; this command has changed nothing");
    }

    private void print(Planned plan, JsonObject json) {
        List<Change> changes = plan.changes();
        Output output = context.output();
        if (!output.isTable()) {
            output.list(COLUMNS, changes, () -> RolloutAnswer.forOutput(json));
        } else if (changes.isEmpty()) {
            context.console().data("nothing to change");
        } else {
            for (Change change : changes) {
                context.console()
                        .data(TerminalText.line(change.action() + " " + change.unit() + " (" + change.way() + ")"));
                change.differences().forEach(line -> context.console().data("  " + TerminalText.line(line)));
            }
        }
        plan.remarks().forEach(output::printMessage);
    }

    private void follow(String id) {
        int shown = 0;
        String listening = "";
        while (true) {
            RolloutProgress progress = progress(id, shown);
            List<String> lines = progress.lines();
            lines.forEach(context.output()::printMessage);
            shown += lines.size();
            if (!progress.listening().isEmpty() && !progress.listening().equals(listening)) {
                listening = progress.listening();
                context.output().printMessage(listening);
            }
            switch (progress.state()) {
                case DONE -> {
                    warnings(id, progress).forEach(context.output()::printMessage);
                    return;
                }
                case FAILED -> throw failure(progress);
                case STALLED -> throw new CliException(ExitCode.ERROR, "the outcome is not known yet: " + STALLED);
                case RUNNING ->
                    pause("interrupted; the keeper continues the deployment. See 'muster keeper ps'"
                            + " and 'muster keeper cancel'");
            }
        }
    }

    /**
     * Returns the warnings of a finished rollout, after a short wait for the first probes of units without a process. Never makes the
     * command fail.
     */
    private List<String> warnings(String id, RolloutProgress done) {
        Deadline deadline = context.deadline(FIRST_PROBE_WAIT);
        RolloutProgress latest = done;
        try {
            while (latest.probing().orElse(false) && !deadline.isExpired()) {
                pause("interrupted");
                latest = progress(id, 0);
            }
        } catch (CliException e) {
            context.output().printMessage("the results of the first probes are not known; see 'muster keeper ps'");
        }
        return latest.warnings();
    }

    private RolloutProgress progress(String id, int from) {
        try {
            return keeper.send(new Request.Progress(id, from)).answer();
        } catch (CliException e) {
            throw new CliException(
                    ExitCode.ERROR,
                    "the outcome is unknown: " + e.getMessage()
                            + ". The next keeper completes the present unit, and 'muster keeper apply' the others",
                    e);
        }
    }

    private CliException failure(RolloutProgress progress) {
        List<String> log = progress.log();
        if (!log.isEmpty()) {
            context.output().printMessage("the last lines of its log:");
            log.forEach(line -> context.output().printMessage("| " + line.replace("\t", "    ")));
            progress.logHint().ifPresent(context.output()::printMessage);
        }
        return new CliException(ExitCode.ERROR, progress.failure());
    }

    /** Returns when all units are down. */
    void shutDown() {
        ShutdownProgress answer = keeper.send(new Request.Shutdown()).answer();
        Deadline deadline = context.deadline(SHUTDOWN_MARGIN.plusMillis(answer.longestMillis()));
        String shown = "";
        while (!answer.done()) {
            String running = String.join(", ", answer.running());
            if (deadline.isExpired()) {
                throw new CliException(
                        ExitCode.ERROR, "not ended after drain and grace: " + running + "; see 'muster keeper ps'");
            }
            if (!running.isEmpty() && !running.equals(shown)) {
                context.output().printMessage("waiting for the end of " + running);
            }
            shown = running;
            pause("interrupted; the keeper continues the shutdown");
            answer = keeper.send(new Request.Shutdown()).answer();
        }
        List<String> unknown = answer.unknown();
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
