// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.deployment;

import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.OverlapCheck;
import dev.muster.keeper.unit.lifecycle.Action;
import dev.muster.keeper.unit.lifecycle.BeforeCommandRun;
import dev.muster.keeper.unit.lifecycle.Phase;
import dev.muster.keeper.unit.lifecycle.UnitProcess;
import dev.muster.keeper.unit.replacement.Replacement;
import dev.muster.keeper.unit.replacement.ReplacementCause;
import dev.muster.keeper.unit.replacement.UnitProcesses;
import dev.muster.reserved.IncidentType;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Deploys one manifest on an operator's request: runs its command {@code before}, begins a {@link Replacement}, checks
 * the new process, and reports the outcome when the unit has one process again. No I/O; not thread-safe.
 *
 * <p>If the new process fails its readiness probe during the drain, the old one gets the calls until the new one has
 * recovered. The third such failure fails the deployment.
 */
public final class Deployment {

    /**
     * How long to wait for the registry's confirmation, or for the previous manifest to start, before reporting the
     * outcome.
     */
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    /**
     * The progress of a deployment. Part of the unit's file.
     *
     * <pre>
     * from       to         when
     * PREPARING  WAITING    the command "before" has succeeded
     * WAITING    REPLACING  no other replacement runs
     * REPLACING  SUCCEEDED  the old process has exited, and the new one has passed its trial
     * REPLACING  RETURNING  the replacement has failed, or is cancelled
     * RETURNING  FAILED     the former manifest serves again, or cannot
     * any        FAILED     an operator stops the unit; before REPLACING, also any failure
     * </pre>
     */
    public enum Stage {
        PREPARING,
        WAITING,
        REPLACING,
        RETURNING,
        SUCCEEDED,
        FAILED
    }

    /**
     * The persistent form, stored in the unit's file.
     *
     * @param name the id suffix of the deployment's incidents
     * @param oldStart the start number of the replaced process
     * @param lastStart the last start number of the target, if that has failed
     * @param text the reason of the failure
     */
    public record Stored(
            String name,
            Manifest.Source target,
            DeploymentOptions options,
            Stage stage,
            long oldStart,
            long lastStart,
            String text) {}

    private final String name;
    private final Manifest target;
    private final DeploymentOptions options;
    private final UnitProcesses processes;
    private final Consumer<Action> actions;
    private final BeforeCommandRun preparation;
    private Stage stage;
    private long oldStart;
    private long lastStart;
    private String text;
    private Optional<Replacement> replacement;
    private @Nullable Instant settlingSince;

    /**
     * Whether the registry and the local proxies have confirmed the unit's registration. It is reset to AWAITS_REGISTRY
     * unless the unit has exactly one process and that process is ready.
     */
    private RegistrationPropagation publication = RegistrationPropagation.AWAITS_REGISTRY;

    Deployment(Stored stored, Manifest target, UnitProcesses processes, Consumer<Action> actions) {
        this.name = stored.name();
        this.target = target;
        this.options = stored.options();
        this.processes = processes;
        this.actions = actions;
        this.preparation = new BeforeCommandRun(target);
        this.stage = stored.stage();
        this.oldStart = stored.oldStart();
        this.lastStart = stored.lastStart();
        this.text = stored.text();
        this.replacement = processes.replacement();
    }

    /** Creates a deployment, and records the incident that announces it. */
    static Deployment begin(
            Manifest target,
            DeploymentOptions options,
            UnitProcesses processes,
            Consumer<Action> actions,
            Instant now) {
        String name = "d" + Long.toString(now.toEpochMilli(), Character.MAX_RADIX);
        UnitProcess old = processes.serving();
        actions.accept(new Action.RecordIncident(
                IncidentType.DEPLOYMENT_STARTED,
                name,
                "a new process" + version(target)
                        + (old.phase() == Phase.DOWN ? " is started" : " replaces " + describe(old))
                        + options.attribution().suffix()));
        Stage first = options.isPrepared() || target.launch().before().isEmpty() ? Stage.WAITING : Stage.PREPARING;
        return new Deployment(new Stored(name, target.source(), options, first, 0, 0, ""), target, processes, actions);
    }

    public Stored toRecord() {
        return new Stored(name, target.source(), options, stage, oldStart, lastStart, text);
    }

    Manifest target() {
        return target;
    }

    DeploymentOptions options() {
        return options;
    }

    public Stage stage() {
        return stage;
    }

    boolean isOver() {
        return stage == Stage.SUCCEEDED || stage == Stage.FAILED;
    }

    /** Whether the deployment, and not the restart policy, decides on the next start. */
    boolean isChangingProcesses() {
        return stage == Stage.REPLACING || stage == Stage.RETURNING;
    }

    public boolean canKeepOldProcess() {
        if (stage != Stage.REPLACING) {
            return stage == Stage.PREPARING || stage == Stage.WAITING;
        }
        UnitProcess old = replacement.orElseThrow().old();
        return old.isActive() || old.phase() == Phase.DRAINING;
    }

    /** The failure reason while rolling back, and the full report once the deployment is over. */
    String text() {
        return text;
    }

    public Optional<BeforeCommandRun> preparation() {
        return stage == Stage.PREPARING ? Optional.of(preparation) : Optional.empty();
    }

    /**
     * Whether this deployment has started the process from the new manifest. A failure of such a process fails the
     * deployment, and does not count as a crash of the unit.
     */
    boolean isTrying(UnitProcess process) {
        return process.start() > oldStart
                && (stage == Stage.REPLACING || (stage == Stage.RETURNING && process.start() <= lastStart));
    }

    void published(RegistrationPropagation next) {
        publication = next;
    }

    /** Begins the replacement, if the command {@code before} has succeeded and no other replacement runs. */
    void replaceIfDue(Instant now) {
        if (stage == Stage.PREPARING && preparation.isOver()) {
            stage = Stage.WAITING;
            preparation.failure().ifPresent(reason -> {
                actions.accept(new Action.QuoteLog());
                cancel(reason, now);
            });
        }
        if (stage == Stage.WAITING
                && processes.replacement().isEmpty()
                && processes.all().size() == 1) {
            replace(processes.current());
        }
    }

    /**
     * Advances the stage according to the progress of the replacement or rollback. {@code isForced} says whether an
     * operator accepts a new process that the registry or a proxy refuses.
     */
    void evaluate(boolean isForced, Instant now) {
        if (processes.all().size() > 1 || processes.current().phase() != Phase.READY) {
            publication = RegistrationPropagation.AWAITS_REGISTRY;
        }
        if (stage == Stage.REPLACING) {
            follow(replacement.orElseThrow(), isForced, now);
        }
        if (stage == Stage.RETURNING && processes.all().size() == 1) {
            awaitReturn(processes.current(), now);
        }
    }

    /** Rolls back to the previous manifest, unless that would stop the only process that can serve. */
    public void cancel(String reason, Instant now) {
        if (stage == Stage.PREPARING || stage == Stage.WAITING) {
            interrupt(reason + "; no process was touched");
        } else if (stage == Stage.REPLACING) {
            UnitProcess old = replacement.orElseThrow().old();
            if (old.phase() == Phase.DRAINING
                    || old.isActive()
                    || processes.serving().phase() != Phase.READY) {
                processes.abort(reason, now);
            }
        }
    }

    /** Fails the deployment immediately, without touching any process. */
    void interrupt(String reason) {
        end(Stage.FAILED, text.isEmpty() ? reason : text + "; " + reason);
    }

    private void replace(UnitProcess old) {
        Replacement next = new Replacement(
                new ReplacementCause.NewManifest(target),
                old,
                old.isServing() && OverlapCheck.obstacle(old.manifest(), target).isEmpty());
        replacement = Optional.of(next);
        oldStart = old.start();
        stage = Stage.REPLACING;
        processes.begin(next);
    }

    private void follow(Replacement running, boolean isForced, Instant now) {
        UnitProcess old = running.old();
        if (running.failure().isEmpty() && isTrying(processes.current())) {
            judge(processes.current(), old, isForced, now);
        } else if (running.failure().isEmpty() && old.isStandby() && old.phase() == Phase.DRAINING) {
            old.delay().keepUntil(Instant.MAX);
            if (old.isDrained(now)) {
                runTrial(processes.serving(), old.since().plus(old.manifest().drain()), now, old.delay()::release);
            }
        }
        running.failure().ifPresent(reason -> {
            stage = Stage.RETURNING;
            text = reason;
            lastStart = processes.nextStart() - 1;
            actions.accept(new Action.QuoteLog());
        });
    }

    /**
     * Decides from the state of the new process whether the deployment succeeds. Called after the old process has
     * exited.
     */
    private void judge(UnitProcess next, UnitProcess old, boolean isForced, Instant now) {
        if (next.phase() == Phase.UNREADY && hasLasted(next, target.start(), now)) {
            processes.abort("the new process did not stay ready", now);
        } else if (publication.isRefused()
                && !isForced
                && !replacement.orElseThrow().overlaps()) {
            processes.abort(publication.text(), now);
        } else {
            runTrial(next, Instant.MIN, now, () -> awaitPublication(now, () -> succeed(next, old)));
        }
    }

    private void succeed(UnitProcess next, UnitProcess old) {
        processes.finish();
        end(
                Stage.SUCCEEDED,
                describe(next) + " is ready" + publicationNote()
                        + old.failure()
                                .filter(end -> old.id().isPresent())
                                .map(end -> "; the end of the old process: " + end)
                                .orElse("")
                        + (old.hadConnections()
                                ? "; the old process still had open connections when it was stopped (a longer drain gives them more time)"
                                : "")
                        + (old.hasExceededGrace()
                                ? "; the old process did not end within its grace and was killed"
                                : ""));
    }

    /**
     * Runs {@code ifPassed} once the process has stayed ready for its trial period and until {@code earliest}, and has
     * passed a probe since then. Aborts the replacement if that probe does not pass within the start timeout.
     */
    private void runTrial(UnitProcess next, Instant earliest, Instant now, Runnable ifPassed) {
        Instant end = Collections.max(List.of(earliest, next.readySince().plus(target.trial())));
        if (next.phase() != Phase.READY || now.isBefore(end)) {
            return;
        }
        next.proof().requireSince(end);
        if (!next.proof().isWanted()) {
            ifPassed.run();
        } else if (now.isAfter(end.plus(target.start()))) {
            processes.abort("the new process no longer passes its probe", now);
        }
    }

    private void awaitReturn(UnitProcess only, Instant now) {
        if (options.isNew()) {
            interrupt("the new unit is removed again");
        } else if (only.isServing()) {
            awaitPublication(
                    now,
                    () -> interrupt(describe(only)
                            + (only.start() == oldStart ? " serves on" : " runs the former manifest again")
                            + publicationNote()));
        } else if (only.start() > lastStart && only.failure().isPresent()) {
            interrupt("the former manifest fails too: " + only.failure().get());
        } else if (only.phase() == Phase.DOWN && hasLasted(only, PATIENCE, now)) {
            interrupt("no process runs");
        }
    }

    private void awaitPublication(Instant now, Runnable ifSettled) {
        if (settlingSince == null) {
            settlingSince = now;
        }
        if (!publication.isPending() || !now.isBefore(settlingSince.plus(PATIENCE))) {
            ifSettled.run();
        }
    }

    private String publicationNote() {
        if (publication.isPending()) {
            return processes.current().phase() == Phase.READY
                    ? "; not confirmed by " + publication.text()
                    : "; it is not ready";
        }
        return !text.equals(publication.text()) && !publication.text().isEmpty() ? "; " + publication.text() : "";
    }

    private void end(Stage outcome, String report) {
        stage = outcome;
        text = report;
        actions.accept(new Action.RecordIncident(
                outcome == Stage.SUCCEEDED ? IncidentType.DEPLOYMENT_SUCCEEDED : IncidentType.DEPLOYMENT_FAILED,
                name,
                report + options.attribution().suffix()));
    }

    private static boolean hasLasted(UnitProcess process, Duration length, Instant now) {
        return !now.isBefore(process.since().plus(length));
    }

    private static String describe(UnitProcess process) {
        return "pid " + process.pid() + version(process.manifest());
    }

    private static String version(Manifest manifest) {
        return manifest.listing()
                .map(Manifest.Listing::version)
                .filter(version -> !version.isEmpty())
                .map(version -> " (version " + version + ")")
                .orElse("");
    }
}
