// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.state;

import dev.muster.keeper.incident.Incident;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.RunningManifest;
import dev.muster.keeper.memory.MemoryOption;
import dev.muster.keeper.memory.MemoryWatchResult;
import dev.muster.keeper.process.Exit;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.unit.deployment.Deployment;
import dev.muster.keeper.unit.deployment.Deployments;
import dev.muster.keeper.unit.healing.MemoryHealing;
import dev.muster.keeper.unit.healing.UnhealedMemoryErrors;
import dev.muster.keeper.unit.lifecycle.Action;
import dev.muster.keeper.unit.lifecycle.HostFacts;
import dev.muster.keeper.unit.lifecycle.ManifestOrigin;
import dev.muster.keeper.unit.lifecycle.Phase;
import dev.muster.keeper.unit.lifecycle.ProcessRecord;
import dev.muster.keeper.unit.lifecycle.RestartPolicy;
import dev.muster.keeper.unit.lifecycle.UnitManifests;
import dev.muster.keeper.unit.lifecycle.UnitProcess;
import dev.muster.keeper.unit.lifecycle.UnitRecord;
import dev.muster.keeper.unit.lifecycle.UnreadinessReporter;
import dev.muster.keeper.unit.replacement.MemoryIncident;
import dev.muster.keeper.unit.replacement.Replacement;
import dev.muster.keeper.unit.replacement.UnitProcesses;
import dev.muster.keeper.unit.store.UnitFile;
import dev.muster.reserved.IncidentType;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the processes of one unit start, stop and are replaced. It receives events and collects actions;
 * {@link #tick} has to follow each event. {@link UnitProcesses} owns the processes, {@link RestartPolicy} says when to
 * start one, and {@link MemoryHealing} and {@link Deployments} when to replace one. The caller supplies time and
 * randomness, so tests can simulate long histories. No I/O; not thread-safe.
 */
public final class UnitStateMachine {
    /**
     * The exit code of {@code muster server} if its data is damaged, it was removed, or a standby site has taken over.
     */
    private static final Exit DATA_REFUSED = new Exit(Exit.Cause.EXIT, 77);

    /**
     * For how long after becoming ready a process with the wrong memory size is still restarted. This is needed because
     * a program without a readiness probe counts as ready before the keeper has seen the options of its JVM.
     */
    private static final Duration FIRST_MOMENTS = Duration.ofSeconds(10);

    private static final String RECYCLE_HINT = "; if the program exits on purpose, set restart: {recycle: true}";

    private final String boot;
    private final List<Action> actions = new ArrayList<>();
    private final UnreadinessReporter unready = new UnreadinessReporter(actions::add);
    private final RestartPolicy restarts;
    private final UnhealedMemoryErrors refusals;
    private final MemoryHealing memory;
    private final UnitManifests manifests;
    private final UnitProcesses processes;
    private final Deployments deployments;
    private final StartConditions conditions;
    private final boolean hasSecondId;

    /**
     * The first start number that this keeper assigns. A process with a lower one was adopted from a previous keeper.
     */
    private final long firstOwnStart;

    private long recycles;
    private boolean wanted;
    private Instant pausedUntil;

    /** Whether the host shuts down. That is not stored, so the next keeper starts the unit. */
    private boolean isSuspended;

    /** Whether this keeper has started or adopted the unit. From then on, starts do not wait for dependencies. */
    private boolean hasRun;

    /**
     * A starting process that is restarted because its automatically raised memory size proved wrong, for instance
     * after the operator changed the configured size. This restart does not count as a failure.
     */
    private @Nullable UnitProcess missized;

    /** Continues from the unit's file. The caller reports each stored process as {@link #adopted} or {@link #vanished}. */
    public UnitStateMachine(
            Manifest manifest, ManifestOrigin origin, UnitFile.Content stored, HostFacts host, Instant now) {
        boot = host.boot();
        hasSecondId = stored.hasSecondId();
        Optional<Manifest> target = stored.deployment()
                .map(deployment -> RunningManifest.stored(manifest.unit(), deployment.target(), manifest.defaultUser())
                        .orElse(manifest));
        UnitFile.Lifecycle lifecycle = stored.lifecycle();
        manifests = new UnitManifests(
                manifest,
                lifecycle == null ? null : lifecycle.manifests(),
                target.isPresent() || origin == ManifestOrigin.STORED);
        restarts = new RestartPolicy(manifests::inForce, stored.memo(), host, actions::add, now);
        refusals = new UnhealedMemoryErrors(restarts::hasGivenUp, actions::add);
        memory = new MemoryHealing(manifests::inForce, stored.memory(), refusals, host, actions::add, now);
        processes =
                new UnitProcesses(manifests, stored.processes(), target, memory.grown()::sizesFor, actions::add, now);
        deployments = new Deployments(manifests, processes, restarts, memory, actions::add);
        if (target.isPresent()) {
            deployments.resume(stored.deployment().orElseThrow(), target.get());
        }
        Optional.ofNullable(stored.memory().refused())
                .ifPresent(error -> refusals.resume(error, processes.current(), now));
        conditions = new StartConditions(manifests, processes, restarts, deployments);
        firstOwnStart = processes.nextStart();
        wanted = stored.memo().wanted();
        pausedUntil = Instant.ofEpochMilli(stored.memo().pausedUntil());
    }

    /** Removes and returns the pending actions, in execution order. */
    public List<Action> takeActions() {
        List<Action> due = List.copyOf(actions);
        actions.clear();
        return due;
    }

    /**
     * Returns the state to store before the pending actions are executed. {@code incidents} are those that these
     * actions will record.
     */
    public UnitFile.Content toContent(List<Incident> incidents) {
        List<UnitProcess> all = processes.all();
        UnitProcess first = all.get(0);
        ProcessRecord record = first.toRecord();
        int idSlot = hasSecondId ? 1 : 0;
        return new UnitFile.Content(
                toRecord(first.phase()),
                record.ports(),
                record.claim(),
                idSlot,
                all.size() > 1 ? all.get(1).toRecord().withSlot(1 - idSlot) : null,
                memory.toRecord(),
                record.details(),
                processes.replacement().map(Replacement::toRecord).orElse(null),
                incidents,
                new UnitFile.Lifecycle(
                        manifests.toRecord(),
                        deployments.running().map(Deployment::toRecord).orElse(null),
                        first.slot(),
                        deployments.isRemoved(),
                        processes.nextStart() - 1));
    }

    /** Returns the unit's state as it is shown to operators. */
    public UnitRecord summary() {
        return toRecord(serving() == missized ? Phase.STARTING : serving().phase());
    }

    private UnitRecord toRecord(Phase phase) {
        UnitProcess process = serving();
        Optional<String> cause =
                process.failure().filter(hung -> phase == Phase.HUNG).or(restarts::cause);
        return new UnitRecord(
                wanted,
                phase,
                process.start(),
                phase == Phase.DOWN ? null : process.id().orElse(null),
                restarts.recent(),
                restarts.hasGivenUp(),
                pausedUntil.toEpochMilli(),
                cause.orElse(null),
                boot);
    }

    /** The first start number after those that the unit's file had when this keeper read it. */
    public long firstOwnStart() {
        return firstOwnStart;
    }

    /**
     * Returns the process that the unit's registration describes: during a replacement the old process until the
     * switch, and then the successor.
     */
    public UnitProcess serving() {
        return processes.serving();
    }

    /** Returns the serving process, followed by the other process if there are two. */
    public List<UnitProcess> processes() {
        return processes.all();
    }

    public UnitManifests manifests() {
        return manifests;
    }

    public Deployments deployments() {
        return deployments;
    }

    public StartConditions conditions() {
        return conditions;
    }

    /** The manifest of the serving process, or else of the next one. */
    public Manifest activeManifest() {
        return serving().phase() == Phase.DOWN
                ? processes.nextManifest()
                : serving().manifest();
    }

    /**
     * Whether the instance id has the suffix {@code .2}, which keepers up to release 0.5.0 assigned during
     * replacements.
     */
    public boolean hasSecondId() {
        return hasSecondId;
    }

    /** Whether this keeper starts the unit if it has no process. */
    public boolean shouldRun() {
        return wanted && !isSuspended && !deployments.isRemoved();
    }

    /** Whether the unit has no process because the host lacked something for the last start. */
    public boolean hasFailedToLaunch() {
        return serving().phase() == Phase.DOWN && restarts.hasFailedToLaunch();
    }

    public UnitState state() {
        return UnitState.of(shouldRun(), processes, restarts);
    }

    /** The memory sizes that the keeper has raised after memory errors, and that the next process gets. */
    public Map<MemoryOption, Long> grownSizes() {
        return memory.grown().sizes();
    }

    public Map<MemoryOption, Long> grownSizesFor(Manifest target) {
        return memory.grown().sizesFor(target);
    }

    /** The number of planned exits under this keeper; see {@link UnitProcess#completesCycle}. */
    public long recycles() {
        return recycles;
    }

    /** The start number of the process that will serve once all pending stops and starts have been carried out. */
    public long wantedStart() {
        return processes.all().stream()
                .filter(process -> process.isActive() || process == missized)
                .map(UnitProcess::start)
                .findFirst()
                .orElse(processes.nextStart());
    }

    // ---- events
    // ------------------------------------------------------------------------------------------------------

    /**
     * Takes all steps that are due.
     *
     * @param mayStart whether all units that this one depends on are ready. It only affects the unit's first start
     *     under this keeper: the start order matters after a reboot, when no unit runs
     */
    public void tick(boolean mayStart, Instant now) {
        boolean paused = now.isBefore(pausedUntil);
        UnitProcess current = processes.current();
        memory.tick(now);
        refusals.tick(now);
        restarts.tick(current, now);
        unready.reportRecovery(current);
        // Keep this order: a deployment takes precedence over a memory error, and evaluate() must see the failures that
        // supervise() finds.
        deployments.replaceIfDue(now);
        if (!paused) {
            supervise(current, now);
        }
        deployments.evaluate(now);
        processes.tick(now);
        switch (state()) {
            case WAITING, GIVEN_UP -> startIfDue((hasRun || mayStart) && restarts.isDue(paused, now), now);
            case STOPPING, STOPPED -> conditions.cancelPreparation();
            case RUNNING, REPLACING -> {}
        }
    }

    /** Reacts to memory errors and failing readiness probes. */
    private void supervise(UnitProcess current, Instant now) {
        if (UnreadinessReporter.isStuck(current, now)) {
            stuck(current, now);
        }
        if (state() == UnitState.RUNNING && current.isServing()) {
            heal(current, now);
        } else if (current.phase() == Phase.STARTING && current.error().endsTheStart(now)) {
            failed(current, "a memory error during the start", now);
        }
        if (!restarts.hasGivenUp() && !processes.isHealing(current)) {
            unready.explain(current, now);
        }
        if (shouldRun()) {
            refusals.diagnose(now);
        }
    }

    /**
     * Handles a process that has been unready for long. After a memory error that led to no replacement, it counts as
     * hung even without a liveness probe, unless memory restarts are disabled. Otherwise it is only reported.
     */
    private void stuck(UnitProcess process, Instant now) {
        if (refusals.incidentOf(process).isPresent()
                && process.manifest().memory().restarts() > 0) {
            hung(
                    process,
                    UnreadinessReporter.describeStuck(process),
                    process.probeProblem().orElse(""),
                    now);
        } else {
            unready.reportStuck(process);
        }
    }

    private void startIfDue(boolean isDue, Instant now) {
        boolean isDeploying = deployments.isChangingProcesses();
        if (restarts.needsOperator() && !isDeploying) {
            processes.fail("given up; the next start gets the new size");
            return;
        }
        conditions.tick(isDue, now);
        if (conditions.areMet(isDue, now)) {
            hasRun = true;
            restarts.starting(processes.nextStart());
            boolean isSuccessor = isDeploying
                    || (processes.replacement().isPresent()
                            && processes.current().failure().isEmpty());
            processes.start(processes.nextStart(), isSuccessor, now);
        }
    }

    /**
     * Blocks starts, and records an incident, because processes are running whose start the previous keeper could not
     * store.
     */
    public void unrecordedFound(List<ProcessId> found) {
        processes.blockStarts(true);
        actions.add(new Action.RecordIncident(
                IncidentType.UNRECORDED_PROCESS,
                Long.toString(firstOwnStart),
                "stopping pid "
                        + found.stream().map(id -> Long.toString(id.pid())).collect(Collectors.joining(", "))
                        + ", because the previous keeper could not store its start"));
    }

    public void unrecordedExited() {
        processes.blockStarts(false);
    }

    public void adopted(UnitProcess process) {
        hasRun = true;
        process.adopted();
    }

    /** Handles a stored process that exited while no keeper ran. */
    public void vanished(UnitProcess process, Instant now) {
        if (process.phase() == Phase.STARTING && process.id().isEmpty()) {
            // Most likely the previous keeper has not launched it, so this is no failure.
            process.retire(now);
        }
        boolean wasActive = process.isActive();
        process.vanished(now);
        afterEnd(process, wasActive, now).ifPresent(reason -> scheduleRestart(reason, now));
    }

    public void started(UnitProcess process, Instant now) {
        restarts.launched();
        process.publish();
        if (!process.hasProbe()) {
            readinessProbed(process, true, now);
        }
    }

    /** Handles a program that could not be launched at all. */
    public void startFailed(UnitProcess process, String problem, Instant now) {
        ended(process, problem, now).ifPresent(reason -> {
            restarts.abandon(reason);
            restarts.launchFailed(reason, processes.nextStart(), now);
        });
    }

    /** Handles a readiness result, after the failure threshold of the probe has been applied. */
    public void readinessProbed(UnitProcess process, boolean ready, Instant now) {
        if (ready && process.phase() == Phase.STARTING) {
            process.answered(now);
            if (process.awaitsItsOptions(now)) {
                return;
            }
            enforceOperatorsSize(process, now);
        }
        Phase before = process.phase();
        processes.probed(process, ready, now);
        if (before != Phase.READY && process.phase() == Phase.READY) {
            restarts.ready(process, now);
        }
    }

    /**
     * Handles the findings of the JVM's memory watch. The last observation must precede {@link #hung} and
     * {@link #exited}.
     */
    public void observed(UnitProcess process, MemoryWatchResult observation, Instant now) {
        process.observed(observation, now);
        if (processes.isHealing(process)) {
            process.error().take().ifPresent(processes.replacement().orElseThrow()::errorFollowed);
        } else if (observation.sizesRefused() && !process.sizes().isEmpty()) {
            memory.grown().clear();
            repeatStart(process, now);
        } else if (process.isJvmCertain(now)) {
            enforceOperatorsSize(process, now);
        }
    }

    /** Handles a measurement of the resident memory of a process that has a memory limit. */
    public void measured(UnitProcess process, long bytes, Instant now) {
        if (process == processes.current()
                && state() == UnitState.RUNNING
                && process.isServing()
                && !now.isBefore(pausedUntil)) {
            memory.measured(process, bytes, now)
                    .ifPresent(excess -> process.error().add(excess, now));
        }
    }

    private void enforceOperatorsSize(UnitProcess process, Instant now) {
        if (memory.grown().overrideOperator(process)) {
            memory.grown().yieldTo(process);
            repeatStart(process, now);
        }
    }

    /**
     * Restarts a process that was started with the wrong memory size. A process that was adopted, or has been ready for
     * longer than {@link #FIRST_MOMENTS}, keeps that size until its next start.
     */
    private void repeatStart(UnitProcess process, Instant now) {
        if (process.start() >= firstOwnStart && process.phase() == Phase.STARTING) {
            missized = process;
            process.retire(now);
        } else if (process.start() >= firstOwnStart
                && process == processes.current()
                && now.isBefore(process.since().plus(FIRST_MOMENTS))) {
            process.retire(now);
        }
    }

    /**
     * Handles a liveness probe that has reached its failure threshold. {@code problem} is its last result, or empty.
     */
    public void hung(UnitProcess process, String reason, String problem, Instant now) {
        if (process.isServing() && now.isBefore(pausedUntil)) {
            process.probeFailed(problem);
            readinessProbed(process, false, now);
        } else if (process.isServing() && !process.delay().isSpared(now)) {
            process.probeFailed(problem);
            hang(process, "hung: " + reason, now);
            restarts.hung(reason + process.probeNote() + memoryNote(process), processes.startAfter(process));
        }
    }

    /** The suffix for a hang message that names the memory incident that probably caused it; empty if there is none. */
    private String memoryNote(UnitProcess process) {
        return processes
                .replacement()
                .filter(running -> running.old() == process)
                .flatMap(Replacement::incident)
                .map(MemoryIncident::name)
                .or(() -> refusals.incidentOf(process))
                .map(name -> "; after the memory incident " + process.manifest().unit() + "." + name)
                .orElse("");
    }

    /** Treats the process as hung if it {@linkplain UnitProcess#isOverdue is overdue}. */
    public void timedOut(UnitProcess process, Instant now) {
        if (process.isOverdue(now)) {
            hang(
                    process,
                    "not ready within "
                            + RestartPolicy.format(process.manifest().start()),
                    now);
        }
    }

    /** Handles the exit of a process, once the processes that it left behind have exited too. */
    public void exited(UnitProcess process, Exit exit, Instant now) {
        if (!process.completesCycle(exit, now)) {
            exited(process, exit, "", now);
        } else if (process.manifest().restart().recycle()) {
            recycles++;
            processes.recycled(process, now);
        } else {
            exited(process, exit, RECYCLE_HINT, now);
        }
    }

    private void exited(UnitProcess process, Exit exit, String hint, Instant now) {
        boolean refusesData = process.isActive() && process.manifest().isRegistryNode() && exit.equals(DATA_REFUSED);
        boolean known = process.id().isPresent();
        String how = process.manifest().pidFile().isPresent() && exit.equals(Exit.UNKNOWN)
                ? "ended with an unknown exit code"
                : exit.toString();
        ended(process, (known ? "" : "the start: ") + how + (deployments.isTrying(process) ? hint : ""), now)
                .map(reason -> known ? reason + " (pid " + process.pid() + ")" + hint : reason)
                .ifPresent(reason -> {
                    if (refusesData) {
                        restarts.abandon(reason);
                        restarts.dataRefused(reason, processes.nextStart());
                    } else {
                        scheduleRestart(reason, now);
                    }
                });
    }

    private void hang(UnitProcess process, String reason, Instant now) {
        process.hang(reason, now);
        failed(process, reason, now);
    }

    private Optional<String> ended(UnitProcess process, String reason, Instant now) {
        boolean wasActive = process.isActive();
        process.ended(reason, now);
        return afterEnd(process, wasActive, now);
    }

    /**
     * Updates the state after a process has ended. Returns the reason of the failure if a failure has left the unit without a process.
     */
    private Optional<String> afterEnd(UnitProcess process, boolean wasActive, Instant now) {
        if (wasActive) {
            failed(process, process.failure().orElseThrow(), now);
        }
        if (processes.all().size() > 1) {
            processes.remove(process);
            return Optional.empty();
        }
        if (process == missized && shouldRun() && process.manifest().equals(processes.nextManifest())) {
            processes.start(process.start(), true, now);
        } else if (deployments.isTrying(process)) {
            restarts.abandon("replaced by a deployment");
            return Optional.empty();
        } else if (process.failure().isEmpty()) {
            restarts.abandon("stopped after a memory error");
        }
        return process.failure();
    }

    private void failed(UnitProcess process, String reason, Instant now) {
        processes.failed(process, reason + process.error().note() + process.probeNote(), now);
        if (process == processes.current() && processes.replacement().isEmpty() && !deployments.isTrying(process)) {
            process.error().reconsider(now);
            heal(process, now);
        }
    }

    private void heal(UnitProcess process, Instant now) {
        process.error()
                .take()
                .filter(error -> shouldRun() && (process.isServing() || !error.early()))
                .ifPresent(error -> memory.decide(process, error, now)
                        .ifPresentOrElse(processes::begin, () -> process.error().refused(error)));
    }

    private void scheduleRestart(String reason, Instant now) {
        restarts.abandon(reason);
        if (shouldRun()) {
            restarts.schedule(reason, processes.nextStart(), processes.current().wasReady(), now);
        }
    }

    // ---- commands of operators
    // ---------------------------------------------------------------------------------------

    /** Starts the unit with a new restart budget. */
    public void start(Instant now) {
        wanted = true;
        restarts.reset(now);
        if (processes.current().phase() == Phase.DOWN) {
            restarts.abandon("started by an operator");
        }
    }

    /** Stops the unit until an operator starts it. */
    public void stop(Instant now) {
        wanted = false;
        missized = null;
        restarts.reset(now);
        restarts.abandon("stopped by an operator");
        deployments.interrupt("stopped by an operator");
        processes.retireAll(now);
    }

    /**
     * Prepares for the shutdown of the host: starts no further process, and drains the unit if it is registered. The
     * draining processes keep running until {@link #halt}.
     */
    public void suspend(Instant now) {
        isSuspended = true;
        restarts.abandon("the keeper shuts down");
        deployments.interrupt("the keeper shuts down");
        if (serving().manifest().listing().isPresent()
                || processes.replacement().isPresent()) {
            processes.retireAll(now);
            processes.all().stream()
                    .filter(process -> process.phase() == Phase.DRAINING)
                    .forEach(process -> process.delay().keepUntil(Instant.MAX));
        }
    }

    /** Stops a suspended unit. */
    public void halt(Instant now) {
        processes.retireAll(now);
        processes.all().forEach(process -> process.delay().release());
        serving().publish();
    }

    /** Stops the unit, and starts it with a new restart budget. */
    public void restart(Instant now) {
        stop(now);
        start(now);
    }

    /**
     * Until the given time, an exited process is not restarted, and one that hangs or is out of memory is not replaced.
     */
    public void pause(Instant until) {
        pausedUntil = until;
    }

    /** Lets the next process start with the configured sizes, and renews the budgets for memory errors. */
    public void resetMemory() {
        memory.reset();
    }
}
