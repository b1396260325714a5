// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.lifecycle;

import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.RunningManifest;
import dev.muster.keeper.memory.JvmFacts;
import dev.muster.keeper.memory.LaunchCommand;
import dev.muster.keeper.memory.LogPosition;
import dev.muster.keeper.memory.MemoryErrorKind;
import dev.muster.keeper.memory.MemoryOption;
import dev.muster.keeper.memory.MemoryWatchResult;
import dev.muster.keeper.memory.ReportedErrorPosition;
import dev.muster.keeper.memory.SizeOptions;
import dev.muster.keeper.process.Exit;
import dev.muster.keeper.process.PidFile;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.unit.lifecycle.Action.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One process of a unit from its start to its end, with the manifest that has started it. It decides the status of the
 * instance unless it is on standby, and implements the stop procedure: drain, wait for a bundle, ask to exit, wait for
 * the grace period, kill. No I/O; not thread-safe.
 */
public final class UnitProcess {
    /**
     * Maximum wait for the JVM's options. The watch needs two seconds to tell a script's main JVM from a helper JVM.
     */
    private static final Duration JVM_TIMEOUT = Duration.ofSeconds(3);

    /**
     * Maximum time for which open connections delay the stop after the drain; a shorter {@code grace} takes precedence.
     * The wait is bounded, because an idle connection cannot be told from a slow call.
     */
    private static final Duration MAX_CONNECTION_WAIT = Duration.ofSeconds(30);

    /**
     * Minimum run time for an exit to count as planned. A program that exits sooner has hardly done its work, and would
     * be restarted in a tight loop.
     */
    private static final Duration MIN_CYCLE = Duration.ofSeconds(1);

    private final long start;
    private final Instant createdAt;
    private final int slot;

    private final Map<MemoryOption, Long> sizes;
    private final Consumer<Action> actions;
    private final PendingError error;
    private final FreshProbeRequirement proof = new FreshProbeRequirement();
    private final StopDelay delay = new StopDelay();
    private Manifest manifest;
    private Phase phase;
    private Instant since;
    private @Nullable ProcessId id;
    private Map<String, Integer> ports;
    private String claim;
    private PidFile.Launch launch;
    private @Nullable LogPosition logStart;
    private JvmFacts jvm = JvmFacts.NONE;
    private @Nullable String failure;
    private String probeProblem = "";
    private @Nullable Instant firstAnswer;
    private boolean wasReady;
    private boolean isStandby;
    private boolean isKilled;
    private boolean isStillListed;
    private boolean awaitsCalls;
    private boolean hadConnections;

    /**
     * Since when the predecessors of this process have been ready, if they ended with planned exits ({@code recycle}).
     * Null if there are none, or if this process has been unready since.
     */
    private @Nullable Instant recycledSince;

    /** When the first process in this chain of recycled processes became ready. */
    private @Nullable Instant firstReady;

    private @Nullable String variables;
    private @Nullable Map<String, String> programFiles;
    private ReportedFaults reported;

    /** Continues from a record. {@code loaded} is the manifest that the keeper has now. */
    public UnitProcess(
            ProcessRecord record,
            ProcessRecord.Details details,
            Manifest loaded,
            Consumer<Action> actions,
            Instant now) {
        this.start = record.start();
        this.slot = record.slot();
        this.id = record.process();
        this.ports = record.ports();
        this.claim = record.claim();
        this.phase = details.phase();
        this.manifest = phase == Phase.DOWN ? loaded : RunningManifest.of(details.manifest(), loaded);
        this.sizes = details.sizes();
        this.launch = details.launch();
        this.logStart = details.logStart();
        this.variables = details.variables();
        this.programFiles = details.programFiles();
        this.isStillListed = details.isStillListed();
        this.awaitsCalls = details.awaitsCalls();
        this.reported = Objects.requireNonNullElse(details.reported(), ReportedFaults.NONE);
        this.error = new PendingError(details.mark());
        this.actions = actions;
        this.since = now;
        this.createdAt = now;
        this.wasReady = phase != Phase.STARTING;
    }

    public ProcessRecord toRecord() {
        return new ProcessRecord(
                start,
                slot,
                phase == Phase.DOWN ? null : id,
                ports,
                claim,
                new ProcessRecord.Details(
                        phase,
                        manifest.source(),
                        sizes,
                        error.mark(),
                        logStart,
                        launch,
                        variables,
                        isStillListed,
                        awaitsCalls,
                        reported,
                        programFiles));
    }

    public long start() {
        return start;
    }

    public int slot() {
        return slot;
    }

    /** Where its output begins in its log; empty before its launch, and if a release up to 0.5.0 has started it. */
    public Optional<LogPosition> logStart() {
        return Optional.ofNullable(logStart);
    }

    public Manifest manifest() {
        return manifest;
    }

    /** The grown sizes that the process got. */
    public Map<MemoryOption, Long> sizes() {
        return sizes;
    }

    public Phase phase() {
        return phase;
    }

    public Instant since() {
        return since;
    }

    /** Since when a ready process has been ready, together with the processes that were recycled before it. */
    public Instant readySince() {
        return Objects.requireNonNullElse(recycledSince, since);
    }

    /**
     * Whether this exit looks like the planned exit of a worker that has finished its work and expects to be restarted.
     */
    public boolean completesCycle(Exit exit, Instant now) {
        if (exit.equals(Exit.UNKNOWN)) {
            // The process was adopted. If it has crashed, its successor will show that.
            return isServing()
                    && manifest.restart().recycle()
                    && manifest.pidFile().isEmpty();
        }
        return isServing() && exit.equals(new Exit(Exit.Cause.EXIT, 0)) && !now.isBefore(createdAt.plus(MIN_CYCLE));
    }

    /** Whether the process has ended with a planned exit under the restart policy {@code recycle}. */
    public boolean isRecycled() {
        return phase == Phase.DOWN && recycledSince != null;
    }

    /** The process id, if known. It stays available after the exit. */
    public Optional<ProcessId> id() {
        return Optional.ofNullable(id);
    }

    /** The process id for messages, or "unknown". */
    public String pid() {
        return id == null ? "unknown" : Long.toString(id.pid());
    }

    public Map<String, Integer> ports() {
        return ports;
    }

    public PidFile.Launch launch() {
        return launch;
    }

    public JvmFacts jvm() {
        return jvm;
    }

    public FreshProbeRequirement proof() {
        return proof;
    }

    public ReportedFaults reported() {
        return reported;
    }

    public void reported(ReportedFaults faults) {
        reported = faults;
    }

    public StopDelay delay() {
        return delay;
    }

    public PendingError error() {
        return error;
    }

    /** Why the process hangs or has ended, unless the end was planned. */
    public Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    /** Why the last failed probe has failed, while the process starts, is not ready or hangs. */
    public Optional<String> probeProblem() {
        boolean matters = phase == Phase.STARTING || phase == Phase.UNREADY || phase == Phase.HUNG;
        return Optional.of(probeProblem).filter(problem -> matters && !problem.isEmpty());
    }

    /** The {@link #probeProblem} as a suffix for a message; empty if there is none. */
    public String probeNote() {
        return probeProblem().map(problem -> "; " + problem).orElse("");
    }

    public boolean wasReady() {
        return wasReady;
    }

    /** The digest of the variables that the process got from files; empty if that is unknown. */
    public Optional<String> variables() {
        return Optional.ofNullable(variables);
    }

    /** Whether the process is draining, but the registry and the routes have not confirmed that yet. */
    public boolean isStillListed() {
        return isStillListed && phase == Phase.DRAINING;
    }

    /** Whether only open connections keep the process from being stopped; see {@link #idle}. */
    public boolean awaitsIdle(Instant now) {
        return awaitsCalls
                && phase == Phase.DRAINING
                && isDrained(now)
                && !hasElapsed(
                        manifest.drain().plus(Collections.min(List.of(manifest.grace(), MAX_CONNECTION_WAIT))), now);
    }

    /** Whether the process is on standby: the unit's registration describes the other process. */
    public boolean isStandby() {
        return isStandby;
    }

    public boolean isServing() {
        return phase == Phase.READY || phase == Phase.UNREADY;
    }

    /** Whether nobody has decided to end the process. */
    public boolean isActive() {
        return phase == Phase.STARTING || isServing();
    }

    public boolean isRetiring() {
        return phase == Phase.DRAINING || phase == Phase.STOPPING;
    }

    /** Whether the process has used up its time for becoming ready. */
    public boolean isOverdue(Instant now) {
        return (phase == Phase.STARTING || (isStandby && phase == Phase.UNREADY)) && hasElapsed(manifest.start(), now);
    }

    /** Whether the process is ending, and no caller depends on it any more. */
    public boolean isDrained(Instant now) {
        return phase == Phase.DRAINING
                ? !wasReady || (!isStillListed && hasElapsed(manifest.drain(), now))
                : !isActive();
    }

    public boolean hasProbe() {
        return manifest.ready().isPresent() || manifest.alive().isPresent();
    }

    /** Whether the observed JVM is the program. A start script may run other JVMs first. */
    public boolean isJvmCertain(Instant now) {
        return jvm.process().equals(id()) || (isServing() && (hasProbe() || hasElapsed(manifest.start(), now)));
    }

    /** The command of the manifest with the grown sizes. */
    public LaunchCommand command() {
        return withSizes(new LaunchCommand(manifest.argv(), manifest.environment()));
    }

    public LaunchCommand withSizes(LaunchCommand plain) {
        LaunchCommand command = plain;
        for (var size : new TreeMap<>(sizes).entrySet()) {
            command = command.with(size.getKey(), size.getValue());
        }
        return command;
    }

    /** The options of the JVM; until they are known, those of its command. */
    public SizeOptions options() {
        return jvm.options().map(SizeOptions::new).orElseGet(() -> command().options());
    }

    /**
     * The effective size of this memory option in bytes, from the JVM's options or else as the JVM reports it; empty if
     * unknown.
     */
    public Optional<Long> size(MemoryOption option) {
        return options().size(option).or(() -> Optional.ofNullable(jvm.sizes().get(option)));
    }

    /** The value of the size or limit that an error of this kind has exhausted. */
    public Optional<Long> exhaustedSize(MemoryErrorKind kind) {
        return kind == MemoryErrorKind.LIMIT
                ? manifest.memoryLimit()
                : MemoryOption.forError(kind).flatMap(this::size);
    }

    // ---- facts from the host
    // -----------------------------------------------------------------------------------------

    public void allocated(Map<String, Integer> newPorts) {
        ports = newPorts;
    }

    public void launching(PidFile.Launch newLaunch, ReportedErrorPosition mark, String newVariables) {
        variables = newVariables;
        launch = newLaunch;
        logStart = mark.log();
        error.add(List.of(), mark, since);
    }

    public void launchingWith(Map<String, String> stamps) {
        programFiles = Map.copyOf(stamps);
    }

    /**
     * The stamps of the program files at launch. Empty if the process does not run, or if a release up to 0.6.0 has
     * started it.
     */
    public Map<String, String> programFiles() {
        return phase == Phase.DOWN || programFiles == null ? Map.of() : programFiles;
    }

    public void identified(ProcessId newId) {
        id = newId;
    }

    public void registered(String newClaim) {
        claim = newClaim;
    }

    public void probeFailed(String problem) {
        probeProblem = problem;
    }

    public void idle() {
        awaitsCalls = false;
    }

    /** Applies the policies of a manifest. */
    public void reload(Manifest loaded) {
        manifest = phase == Phase.DOWN ? loaded : RunningManifest.of(manifest.source(), loaded);
        if (isServing()) {
            publish();
        }
    }

    /**
     * Continues the registration of another process if both name the same instance, so that the overrides that
     * operators have set on it are kept.
     */
    public void inheritClaim(UnitProcess other) {
        if (!other.claim.isEmpty()
                && manifest.listing()
                        .flatMap(own -> other.manifest.listing().filter(its -> isSameInstance(own, its)))
                        .isPresent()) {
            claim = other.claim;
        }
    }

    /**
     * Whether two listings name the same instance. An empty namespace means the keeper's, so it is taken to match any
     * other.
     */
    private static boolean isSameInstance(Manifest.Listing one, Manifest.Listing other) {
        return one.service().equals(other.service())
                && one.id().equals(other.id())
                && (one.namespace().equals(other.namespace())
                        || one.namespace().isEmpty()
                        || other.namespace().isEmpty());
    }

    public void observed(MemoryWatchResult observation, Instant now) {
        jvm = observation.jvm();
        error.add(observation.errors(), observation.mark(), now);
    }

    // ---- transitions
    // -------------------------------------------------------------------------------------------------

    /** Records when the starting process first passed its probe. */
    public void answered(Instant now) {
        if (firstAnswer == null) {
            firstAnswer = now;
        }
    }

    /**
     * Whether a process that has passed its probe is not yet reported as ready, because its JVM options are still
     * unknown. The options show whether the operator has changed a memory size that the keeper overrides with a larger
     * one.
     */
    public boolean awaitsItsOptions(Instant now) {
        return hasProbe()
                && !sizes.isEmpty()
                && jvm.options().isEmpty()
                && firstAnswer != null
                && now.isBefore(firstAnswer.plus(JVM_TIMEOUT));
    }

    public void probed(boolean ready, Instant now) {
        boolean changes = ready ? phase == Phase.STARTING || phase == Phase.UNREADY : phase == Phase.READY;
        if (changes) {
            wasReady = true;
            firstReady = Objects.requireNonNullElse(firstReady, now);
            enter(ready ? Phase.READY : Phase.UNREADY, now);
        }
    }

    public void standBy() {
        isStandby = true;
    }

    /** Takes over the unit's registration, and puts the other process on standby. */
    public void takeOver(UnitProcess other) {
        inheritClaim(other);
        other.standBy();
        isStandby = false;
        publish();
    }

    /** Begins the stop procedure. */
    public void retire(Instant now) {
        if (isActive()) {
            enter(Phase.DRAINING, now);
        }
    }

    /**
     * Begins the stop procedure. The drain period starts only when the registry and the routes confirm it; see
     * {@link #unlisted}.
     *
     * @param hasTime whether the stop may wait for open connections, which is acceptable if no caller is waiting for a
     *     successor to start
     */
    public void retireWhenUnlisted(boolean hasTime, Instant now) {
        if (isActive()) {
            retire(now);
            isStillListed = wasReady;
            awaitsCalls = wasReady && hasTime;
        }
    }

    /**
     * Starts the drain period, because the registry and the routes have confirmed the drain, or the wait for that was
     * abandoned.
     */
    public void unlisted(Instant now) {
        if (isStillListed()) {
            since = now;
        }
        isStillListed = false;
    }

    /** Cancels the stop procedure if the process has not yet been asked to exit. */
    public void serveAgain(Instant now) {
        if (phase == Phase.DRAINING) {
            delay.release();
            enter(wasReady ? Phase.READY : Phase.STARTING, now);
        }
    }

    public void hang(String reason, Instant now) {
        failure = reason;
        enter(Phase.HUNG, now);
    }

    /** Repeats the registration and stop actions that the previous keeper may have stored but not executed. */
    public void adopted() {
        publish();
        if (phase == Phase.STOPPING) {
            order(Step.STOP);
        }
    }

    /** Takes the next step of the stop procedure, if one is due. */
    public void tick(Instant now) {
        if (phase == Phase.DOWN || !isDrained(now) || awaitsIdle(now) || delay.isKept(now)) {
            return;
        }
        if (phase == Phase.DRAINING) {
            hadConnections = awaitsCalls;
            enter(Phase.STOPPING, now);
            order(Step.STOP);
        } else if (phase == Phase.HUNG && !isKilled) {
            if (!delay.isSpared(now)) {
                kill(Step.DUMP_AND_KILL, now);
            }
        } else if (hasElapsed(manifest.grace(), now)) {
            kill(Step.KILL, now);
        }
    }

    /** Whether a planned stop exceeded the grace period and needed SIGKILL. */
    public boolean hasExceededGrace() {
        return isKilled && failure == null;
    }

    /** Whether connections were still open when a deployment had to stop the process. */
    public boolean hadConnections() {
        return hadConnections;
    }

    /** Records a planned exit; see {@link #completesCycle}. */
    public void recycled(Instant now) {
        Instant ready = Objects.requireNonNullElse(firstReady, createdAt);
        enter(Phase.DOWN, now);
        recycledSince = ready;
    }

    /** Inherits the ready time and the registration of a recycled predecessor. */
    public void continueCycle(UnitProcess last) {
        recycledSince = last.recycledSince;
        firstReady = last.recycledSince;
        inheritClaim(last);
    }

    public void ended(String reason, Instant now) {
        end(reason, now);
        publish();
    }

    /**
     * Records an exit that happened while no keeper ran. Registers DOWN, because the previous keeper's session may
     * still list it as UP.
     */
    public void vanished(Instant now) {
        end("ended while no keeper ran", now);
        if (!isStandby) {
            order(Step.LIST_DOWN);
        }
    }

    /** Emits the action that gives the instance the status for the current phase. */
    public void publish() {
        if (isStandby) {
            return;
        }
        switch (phase) {
            case READY -> order(Step.LIST_UP);
            case STARTING, UNREADY, HUNG, DRAINING -> {
                if (wasReady) {
                    order(phase == Phase.DRAINING ? Step.LIST_DRAINING : Step.LIST_DOWN);
                }
            }
            case STOPPING, DOWN -> order(Step.DEREGISTER);
        }
    }

    public void order(Step step) {
        actions.accept(new Action.OnProcess(step, this));
    }

    private void kill(Step step, Instant now) {
        isKilled = true;
        since = now;
        order(step);
    }

    private void end(String reason, Instant now) {
        if (failure == null && !isRetiring()) {
            failure = phase == Phase.HUNG ? "hung" : reason;
        }
        phase = Phase.DOWN;
        since = now;
        recycledSince = null;
    }

    private void enter(Phase next, Instant now) {
        phase = next;
        recycledSince = next == Phase.READY ? recycledSince : null;
        isStillListed = false;
        awaitsCalls = false;
        since = now;
        publish();
    }

    private boolean hasElapsed(Duration length, Instant now) {
        return !now.isBefore(since.plus(length));
    }
}
