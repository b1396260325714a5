// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.keeper.manifest.Kind;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.process.Exit;
import dev.muster.keeper.process.ProcessId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one unit. It receives events and returns actions. The caller supplies time and randomness, and
 * the class has no side effects, so tests can simulate long histories.
 *
 * <p>A unit that ends unexpectedly is restarted: at first immediately, then with exponential backoff, until its restart
 * budget is used up. The unit is then given up: the state machine retries at long intervals and without an incident for
 * each attempt, because a missing address, name or disk may become available later. This state ends when the unit has
 * run for a whole budget window, or when the host reboots. If the budget is 0, only an operator can restart the unit.
 *
 * <p>A node of the registry that refuses its data folder is given up at once, and not retried: the operator needs the
 * folder, which each start locks. The next keeper process tries it once more.
 *
 * <p>No transition waits for the registry. Not thread-safe.
 */
public final class UnitStateMachine {
    /** The minimum retry interval of a unit that was given up. A longer maximum backoff takes precedence. */
    private static final Duration MIN_GAVE_UP_RETRY = Duration.ofSeconds(30);

    /** How {@code muster server} ends if its data is damaged, it was removed, or a standby site has taken over. */
    private static final Exit DATA_REFUSED = new Exit(Exit.Cause.EXIT, 77);

    private final Manifest manifest;
    private final RandomGenerator random;
    private final String boot;
    private final List<Action> actions = new ArrayList<>();

    private boolean shouldRun;
    private Phase phase;
    private long starts;
    private @Nullable ProcessId process;
    private List<Instant> restarts;
    private boolean gaveUp;
    private Instant pausedUntil;
    private @Nullable String cause;

    private Instant since = Instant.EPOCH;
    private Instant nextStart = Instant.EPOCH;
    /** The end of the process that is being restarted. Not null while an AFTER incident is missing. */
    private @Nullable Instant endedAt;
    /** Whether this keeper has started or adopted the unit. From then on, restarts do not wait for dependencies. */
    private boolean startedOrAdopted;

    private UnitStateMachine(Manifest manifest, UnitRecord record, String boot, RandomGenerator random) {
        this.manifest = manifest;
        this.random = random;
        this.boot = boot;
        shouldRun = record.wanted();
        phase = record.phase();
        starts = record.starts();
        process = record.process();
        boolean rebooted = !boot.equals(record.boot());
        restarts = rebooted
                ? List.of()
                : record.restarts().stream().map(Instant::ofEpochMilli).toList();
        gaveUp = record.gaveUp() && (!rebooted || manifest.restart().budget() == 0);
        pausedUntil = Instant.ofEpochMilli(record.pausedUntil());
        cause = record.cause();
    }

    /**
     * Resumes from the state that the previous keeper process stored.
     *
     * @param running the running process of the unit; null if there is none
     * @param boot the boot id of the host
     */
    public static UnitStateMachine resume(
            Manifest manifest,
            UnitRecord record,
            @Nullable ProcessId running,
            String boot,
            Instant now,
            RandomGenerator random) {
        UnitStateMachine machine = new UnitStateMachine(manifest, record, boot, random);
        if (running == null) {
            machine.processNotFound(now);
        } else {
            machine.adopt(running, now);
        }
        return machine;
    }

    private void processNotFound(Instant now) {
        boolean wasRunning = phase != Phase.DOWN && phase != Phase.DRAINING && phase != Phase.STOPPING;
        if (phase != Phase.DOWN) {
            // The session of the previous keeper may still have the unit registered.
            actions.add(new Action.Register(false));
        }
        process = null;
        enterPhase(Phase.DOWN, now);
        if (wasRunning && shouldRun) {
            scheduleRestart("ended while no keeper ran", now);
        }
    }

    private void adopt(ProcessId running, Instant now) {
        process = running;
        startedOrAdopted = true;
        switch (phase) {
            // Found by its environment variable: the previous keeper ended before it stored the start.
            case DOWN -> enterPhase(Phase.STARTING, now);
            case READY -> {
                enterPhase(Phase.READY, now);
                actions.add(new Action.Register(true));
            }
            case UNREADY -> {
                enterPhase(Phase.UNREADY, now);
                actions.add(new Action.Register(false));
            }
            case STARTING -> enterPhase(Phase.STARTING, now);
            case DRAINING, STOPPING -> stopNow(now);
            case HUNG -> {
                enterPhase(Phase.HUNG, now);
                actions.add(new Action.Kill());
            }
        }
    }

    /** Removes and returns the pending actions, in execution order. */
    public List<Action> takeActions() {
        List<Action> due = List.copyOf(actions);
        actions.clear();
        return due;
    }

    /** The state to store on disk before the pending actions are executed. */
    public UnitRecord toRecord() {
        return new UnitRecord(
                shouldRun,
                phase,
                starts,
                process,
                restarts.stream().map(Instant::toEpochMilli).toList(),
                gaveUp,
                pausedUntil.toEpochMilli(),
                cause,
                boot);
    }

    public Phase phase() {
        return phase;
    }

    /** The time at which the unit entered its present phase. */
    public Instant since() {
        return since;
    }

    /** The process of the unit, if it is known. */
    public Optional<ProcessId> process() {
        return Optional.ofNullable(process);
    }

    /** The number of the present start, or of the next one if the process has ended or is being ended. */
    public long wantedStart() {
        return switch (phase) {
            case STARTING, READY, UNREADY -> starts;
            case DOWN, DRAINING, STOPPING, HUNG -> starts + 1;
        };
    }

    // ---- events ---------------------------------------------------------------------------------------------------

    /**
     * Handles expired timeouts and due restarts.
     *
     * @param mayStart whether all units that this one depends on are ready. It only affects the first start under a
     *     keeper, because no unit runs after a reboot. Later restarts do not wait for dependencies
     */
    public void tick(boolean mayStart, Instant now) {
        switch (phase) {
            case DOWN -> {
                if (shouldRun && !needsOperator() && !now.isBefore(nextStart)) {
                    startIfDue(mayStart, now);
                }
            }
            case STARTING -> {
                if (hasElapsed(manifest.start(), now)) {
                    cause = "not ready within " + format(manifest.start());
                    hang(now);
                }
            }
            case DRAINING -> {
                if (hasElapsed(manifest.drain(), now)) {
                    stopNow(now);
                }
            }
            case STOPPING, HUNG -> {
                if (hasElapsed(manifest.grace(), now)) {
                    enterPhase(phase, now);
                    actions.add(new Action.Kill());
                }
            }
            case READY -> {
                if (gaveUp && hasElapsed(manifest.restart().window(), now)) {
                    recovered();
                }
            }
            case UNREADY -> {}
        }
    }

    /** Whether only an operator can restart the unit. */
    private boolean needsOperator() {
        return gaveUp && manifest.restart().budget() == 0;
    }

    private void startIfDue(boolean mayStart, Instant now) {
        if (cause != null && now.isBefore(pausedUntil)) {
            return;
        }
        if (!startedOrAdopted && !mayStart) {
            return;
        }
        startedOrAdopted = true;
        starts++;
        enterPhase(Phase.STARTING, now);
        if (cause != null && !gaveUp) {
            recordIncident(
                    IncidentType.before(manifest.kind()),
                    starts,
                    cause + "; starting again, " + restarts.size() + " of "
                            + manifest.restart().budget() + " in "
                            + format(manifest.restart().window()));
            endedAt = endedAt == null ? now : endedAt;
        }
        actions.add(new Action.Start(starts));
    }

    /** The process has started. */
    public void started(ProcessId running, Instant now) {
        process = running;
        if (manifest.ready().isEmpty() && manifest.alive().isEmpty()) {
            readinessProbed(true, now);
        }
    }

    /** The process could not be started. */
    public void startFailed(String reason, Instant now) {
        endedUnexpectedly(reason, now);
    }

    /** The unit accepts requests or does not, after applying the failure threshold of its readiness probe. */
    public void readinessProbed(boolean ready, Instant now) {
        if (ready && (phase == Phase.STARTING || phase == Phase.UNREADY)) {
            boolean initial = phase == Phase.STARTING;
            enterPhase(Phase.READY, now);
            actions.add(new Action.Register(true));
            if (initial) {
                recordRestarted(now);
            }
        } else if (!ready && phase == Phase.READY) {
            enterPhase(Phase.UNREADY, now);
            actions.add(new Action.Register(false));
        }
    }

    private void recordRestarted(Instant now) {
        Instant ended = endedAt;
        if (ended != null) {
            ProcessId running = process;
            recordIncident(
                    IncidentType.after(manifest.kind()),
                    starts,
                    "OK: pid " + (running == null ? "unknown" : running.pid()) + ", ready "
                            + Duration.between(ended, now).toMillis() + " ms after the end");
        }
        endedAt = null;
        cause = null;
    }

    /** The second process of the unit has taken over. */
    public void replacedBy(ProcessId by, long start, Instant now) {
        process = by;
        starts = start;
        cause = null;
        endedAt = null;
        enterPhase(Phase.READY, now);
    }

    /** The failure threshold of the liveness probe is reached. */
    public void hung(String reason, Instant now) {
        if (phase != Phase.READY && phase != Phase.UNREADY) {
            return;
        }
        if (now.isBefore(pausedUntil)) {
            readinessProbed(false, now);
            return;
        }
        cause = "hung: " + reason;
        actions.add(new Action.Register(false));
        if (!gaveUp) {
            recordIncident(IncidentType.PROCESS_HUNG, starts + 1, reason);
        }
        hang(now);
    }

    private void hang(Instant now) {
        enterPhase(Phase.HUNG, now);
        actions.add(new Action.DumpAndKill());
    }

    /** The process has ended. */
    public void exited(Exit exit, Instant now) {
        ProcessId gone = process;
        String pid = gone == null ? "" : " (pid " + gone.pid() + ")";
        switch (phase) {
            case DOWN -> {}
            case DRAINING, STOPPING -> {
                process = null;
                actions.add(new Action.Deregister());
                enterPhase(Phase.DOWN, now);
                nextStart = now;
            }
            case HUNG -> endedUnexpectedly((cause == null ? "hung" : cause) + pid, now);
            case STARTING, READY, UNREADY -> {
                if (manifest.isRegistryNode() && exit.equals(DATA_REFUSED)) {
                    endedForGood(exit + pid, now);
                } else {
                    endedUnexpectedly(exit + pid, now);
                }
            }
        }
    }

    /** Handles an end that no operator requested. */
    private void endedUnexpectedly(String reason, Instant now) {
        ended(reason, now);
        if (shouldRun) {
            scheduleRestart(reason, now);
        }
    }

    private void endedForGood(String reason, Instant now) {
        ended(reason, now);
        String text = reason + "; the node refuses its data and is not started again until an operator starts it";
        if (!gaveUp) {
            recordIncident(IncidentType.GAVE_UP, starts + 1, text);
        }
        cause = text;
        gaveUp = true;
        endedAt = null;
        nextStart = Instant.MAX;
    }

    private void ended(String reason, Instant now) {
        boolean outcomeMissing = endedAt != null && phase != Phase.READY && phase != Phase.UNREADY;
        process = null;
        actions.add(new Action.Deregister());
        if (outcomeMissing) {
            recordIncident(IncidentType.after(manifest.kind()), starts, "FAILED: " + reason);
        }
        enterPhase(Phase.DOWN, now);
    }

    private void scheduleRestart(String reason, Instant now) {
        cause = reason;
        if (gaveUp) {
            nextStart = now.plus(gaveUpRetryDelay());
            return;
        }
        endedAt = now;
        if (manifest.kind() == Kind.TECHNICAL) {
            recordIncident(IncidentType.PROCESS_PID_IS_NOT_ALIVE, starts + 1, reason);
        }
        Instant from = now.minus(manifest.restart().window());
        List<Instant> recentRestarts = new ArrayList<>(
                restarts.stream().filter(restart -> restart.isAfter(from)).toList());
        if (recentRestarts.size() >= manifest.restart().budget()) {
            restarts = List.copyOf(recentRestarts);
            giveUp(reason, now);
            return;
        }
        Duration delay = delay(recentRestarts.size());
        recentRestarts.add(now);
        restarts = List.copyOf(recentRestarts);
        nextStart = now.plus(delay);
        if (manifest.kind() == Kind.TECHNICAL) {
            recordIncident(
                    IncidentType.PROCESS_PID_IS_NOT_ALIVE_ADD_TO_RESTART_LIST, starts + 1, "it should be running");
        }
        if (!delay.isZero()) {
            recordIncident(
                    IncidentType.CRASH_LOOP_BACKOFF,
                    starts + 1,
                    reason + "; waiting " + delay.toMillis() + " ms before start " + recentRestarts.size() + " of "
                            + manifest.restart().budget());
        }
    }

    private void giveUp(String reason, Instant now) {
        recordIncident(
                IncidentType.GAVE_UP,
                starts + 1,
                reason + "; started again " + restarts.size() + " times in "
                        + format(manifest.restart().window())
                        + (manifest.restart().budget() == 0
                                ? ", not started again until an operator starts it"
                                : ", tried every " + format(maxRetryDelay()) + " from now on"));
        gaveUp = true;
        endedAt = null;
        nextStart = now.plus(gaveUpRetryDelay());
    }

    /** Records the restart of a unit that was given up and now runs again. */
    private void recovered() {
        ProcessId running = process;
        recordIncident(IncidentType.before(manifest.kind()), starts, "its restart budget was used up; trying again");
        recordIncident(
                IncidentType.after(manifest.kind()),
                starts,
                "OK: pid " + (running == null ? "unknown" : running.pid()) + ", has run for "
                        + format(manifest.restart().window()));
        gaveUp = false;
        restarts = List.of();
    }

    private Duration gaveUpRetryDelay() {
        return withJitter(maxRetryDelay().toMillis());
    }

    private Duration maxRetryDelay() {
        Duration max = manifest.restart().most();
        return max.compareTo(MIN_GAVE_UP_RETRY) > 0 ? max : MIN_GAVE_UP_RETRY;
    }

    /** The delay before the next restart: none at first, then exponential backoff with jitter. */
    private Duration delay(int previousRestarts) {
        if (previousRestarts == 0) {
            return Duration.ZERO;
        }
        long max = manifest.restart().most().toMillis();
        long initial = manifest.restart().backoff().toMillis();
        long maxMillis = Math.min(max, initial << Math.min(previousRestarts - 1, 20));
        return withJitter(maxMillis);
    }

    /**
     * Returns a random delay between half of the maximum and the maximum, so that units do not restart simultaneously.
     */
    private Duration withJitter(long maxMillis) {
        return Duration.ofMillis(maxMillis / 2 + random.nextLong(maxMillis / 2 + 1));
    }

    // ---- commands of operators ------------------------------------------------------------------------------------

    /** Starts the unit with a new restart budget. */
    public void start(Instant now) {
        shouldRun = true;
        resetBudget(now);
    }

    /** Stops the unit permanently. Only an operator can start it again. */
    public void stop(Instant now) {
        shouldRun = false;
        resetBudget(now);
        drainOrStop(now);
    }

    /** Restarts the unit with a new restart budget. */
    public void restart(Instant now) {
        shouldRun = true;
        resetBudget(now);
        drainOrStop(now);
    }

    /**
     * Suspends the supervision until the given time: an ended process is not restarted, and a hung process is not
     * killed.
     */
    public void pause(Instant until) {
        pausedUntil = until;
    }

    private void resetBudget(Instant now) {
        gaveUp = false;
        restarts = List.of();
        nextStart = now;
        if (phase == Phase.DOWN) {
            cause = null;
            endedAt = null;
        }
    }

    private void drainOrStop(Instant now) {
        switch (phase) {
            case READY, UNREADY -> {
                enterPhase(Phase.DRAINING, now);
                actions.add(new Action.Drain());
            }
            case STARTING -> {
                if (endedAt != null) {
                    recordIncident(IncidentType.after(manifest.kind()), starts, "FAILED: stopped by an operator");
                    endedAt = null;
                }
                stopNow(now);
            }
            case DOWN, DRAINING, STOPPING, HUNG -> {}
        }
    }

    private void stopNow(Instant now) {
        cause = null;
        enterPhase(Phase.STOPPING, now);
        actions.add(new Action.Deregister());
        actions.add(new Action.Stop());
    }

    // ---- helpers --------------------------------------------------------------------------------------------------

    private void recordIncident(IncidentType type, long start, String text) {
        actions.add(new Action.RecordIncident(type, start, text));
    }

    private void enterPhase(Phase next, Instant now) {
        phase = next;
        since = now;
    }

    private boolean hasElapsed(Duration length, Instant now) {
        return !now.isBefore(since.plus(length));
    }

    private static String format(Duration duration) {
        long millis = duration.toMillis();
        return millis % 1_000 == 0 ? millis / 1_000 + " s" : millis + " ms";
    }
}
