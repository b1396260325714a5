// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import dev.muster.keeper.memory.MemoryGrowth.Grown;
import dev.muster.keeper.memory.MemoryGrowth.Reason;
import dev.muster.keeper.memory.MemoryGrowth.Refused;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The state machine that replaces an instance after a memory error by one with more memory. Immutable and without side
 * effects: {@link #handle} returns the next state and the actions that the keeper has to execute.
 *
 * <p>The old instance serves until the registry has set the new one to UP and the old one to DRAINING in one atomic
 * batch. Then the old instance is drained, diagnosed and destroyed. A failure before the batch leaves the old instance
 * unchanged. If the new instance fails after the batch, the old one serves again, provided that it is still running. If
 * the outcome of the batch is unknown, both instances are kept until it is known. At most one replacement runs at a
 * time. Each {@link Action#JOURNAL_BEFORE} is followed by exactly one of {@link Action#JOURNAL_AFTER_DONE}, {@link
 * Action#JOURNAL_AFTER_FAILED} and {@link Action#JOURNAL_INTERRUPTED}.
 *
 * @param phase the phase of the replacement
 * @param timer the number of the current timer; events of earlier timers are ignored
 * @param starts the number of the latest start of a new instance, across all replacements
 * @param attempts the number of starts in this replacement
 * @param restarts the number of replacements since the last quiet period
 * @param oldAlive whether the old process is running
 * @param newAlive whether the new process is running
 * @param errorPending whether further errors occurred during the replacement
 * @param lastRefusal the reason for not replacing after the last error, to report it only once
 * @param growth the new memory size
 */
public record Replacement(
        Phase phase,
        int timer,
        int starts,
        int attempts,
        int restarts,
        boolean oldAlive,
        boolean newAlive,
        boolean errorPending,
        Optional<Reason> lastRefusal,
        Optional<Grown> growth) {
    /** The idle state with one serving instance. */
    public static final Replacement NONE =
            new Replacement(Phase.NONE, 0, 0, 0, 0, true, false, false, Optional.empty(), Optional.empty());

    private static final int MAX_DOUBLINGS = 6;

    /** The phase of a replacement. */
    public enum Phase {
        /** No replacement is running. */
        NONE,
        /** The new instance is starting. The old one serves. */
        STARTING,
        /** The new instance did not start. The next attempt follows after a backoff. */
        BACKING_OFF,
        /** The new instance is ready. The batch to the registry is in progress. */
        SWAPPING,
        /** The registry did not apply the batch. The next attempt follows after a delay. */
        SWAP_WAITING,
        /** The new instance serves. The old one finishes its running requests. */
        DRAINING,
        /** The keeper collects diagnostics of the old instance. */
        DIAGNOSING,
        /** The old process is being killed. */
        DESTROYING,
        /** The new instance ended. The old one is being registered as UP again. */
        RESTORING,
        /** The registry did not apply that change. The next attempt follows after a delay. */
        RESTORE_WAITING,
        /** An operator stopped the service. This state is final. */
        STOPPED
    }

    /** The types of events. */
    public enum EventType {
        /** The serving instance had a memory error. The event contains the decision of the policy. */
        ERROR_SEEN,
        /** The new instance with this number is ready. */
        NEW_READY,
        /** The new instance with this number ended or did not start. */
        NEW_EXITED,
        /** The old instance ended. */
        OLD_EXITED,
        /** The registry applied the change. */
        REGISTRY_UPDATED,
        /** The registry did not apply the change. */
        REGISTRY_NOT_UPDATED,
        /** The outcome of the change is unknown. */
        REGISTRY_OUTCOME_UNKNOWN,
        /** The old instance has no running requests. */
        DRAINED,
        /** The diagnostics bundle is written, as far as possible. */
        BUNDLE_DONE,
        /** The timer with this number expired. */
        TIMEOUT,
        /** No error occurred for a whole quiet period. This resets the number of restarts. */
        QUIET_PERIOD_ENDED,
        /** An operator stops the service. */
        STOP
    }

    /**
     * An event.
     *
     * @param number the number of the start or timer, for types that have one
     * @param growth the decision of the policy, for memory errors
     */
    public record Event(EventType type, int number, Optional<MemoryGrowth> growth) {
        /** Creates an event without parameters. */
        public static Event of(EventType type) {
            return new Event(type, 0, Optional.empty());
        }

        /** Creates an event of a start or a timer. */
        public static Event of(EventType type, int number) {
            return new Event(type, number, Optional.empty());
        }

        /** Creates the event for a memory error. */
        public static Event errorSeen(MemoryGrowth growth) {
            return new Event(EventType.ERROR_SEEN, 0, Optional.of(growth));
        }
    }

    /** The actions that the keeper executes. */
    public enum Action {
        /** Append MEMORY_ERROR_WITH_RESTART_BEFORE to the journal, durably, before the next action. */
        JOURNAL_BEFORE,
        /** Start an instance with {@link Replacement#growth}. Its number is {@link Replacement#starts}. */
        START_NEW,
        /** Set the new instance to UP and the old one to DRAINING, in one batch. */
        SWAP,
        /** Store the new memory size. */
        REMEMBER_SIZE,
        /** Wait until the old instance has finished its running requests. */
        DRAIN_OLD,
        /** Write the diagnostics bundle of the old instance. */
        DIAGNOSE_OLD,
        /** Kill the old process. */
        DESTROY_OLD,
        /** Kill the new process. */
        DESTROY_NEW,
        /** Set the old instance to UP. */
        RESTORE_OLD,
        /** Append MEMORY_ERROR_WITH_RESTART_AFTER: success. The new instance is the old one of the next replacement. */
        JOURNAL_AFTER_DONE,
        /** Append MEMORY_ERROR_WITH_RESTART_AFTER: failure, with {@link Step#reason}. */
        JOURNAL_AFTER_FAILED,
        /** Append INTERRUPTED. */
        JOURNAL_INTERRUPTED,
        /** Append MEMORY_ERROR_WITHOUT_RESTART with {@link Step#reason}. */
        JOURNAL_WITHOUT_RESTART,
        /** Apply the policy again, because further errors occurred during the replacement. */
        EVALUATE_AGAIN,
        /** Restart the unit as after any other crash, because no instance is running. */
        RESTART_UNIT
    }

    /**
     * The result of an event.
     *
     * @param next the next state
     * @param actions the actions to execute, in this order
     * @param timeout the time until the timer {@link Replacement#timer} expires. If empty, a running timer of that
     *     number continues
     * @param reason the text for an action that needs one; otherwise empty
     */
    public record Step(Replacement next, List<Action> actions, Optional<Duration> timeout, String reason) {}

    /** Handles an event. Events that do not apply to the present phase change nothing. */
    public Step handle(Event event, ReplacementTimes times) {
        if (phase == Phase.STOPPED) {
            return unchanged();
        }
        return switch (event.type()) {
            case ERROR_SEEN -> errorSeen(event.growth().orElseThrow(), times);
            case NEW_READY ->
                phase == Phase.STARTING && event.number() == starts
                        ? moveTo(Phase.SWAPPING).withActions(Action.SWAP)
                        : unchanged();
            case NEW_EXITED -> newAlive && event.number() == starts ? newExited(times) : unchanged();
            case OLD_EXITED -> oldAlive ? oldExited(times) : unchanged();
            case REGISTRY_UPDATED -> registryUpdated(times);
            case REGISTRY_NOT_UPDATED -> registryNotUpdated(times);
            case REGISTRY_OUTCOME_UNKNOWN -> registryOutcomeUnknown();
            case DRAINED -> phase == Phase.DRAINING ? diagnose(times) : unchanged();
            case BUNDLE_DONE -> phase == Phase.DIAGNOSING ? destroy(times) : unchanged();
            case TIMEOUT -> event.number() == timer ? timeout(times) : unchanged();
            case QUIET_PERIOD_ENDED ->
                phase == Phase.NONE
                        ? with(phase, 0, 0, oldAlive, newAlive, false, Optional.empty())
                                .withActions()
                        : unchanged();
            case STOP -> stop();
        };
    }

    private Step errorSeen(MemoryGrowth growth, ReplacementTimes times) {
        if (phase != Phase.NONE) {
            return with(phase, attempts, restarts, oldAlive, newAlive, true, lastRefusal)
                    .withActions();
        }
        if (growth instanceof Refused refusal) {
            Replacement refused =
                    with(phase, attempts, restarts, oldAlive, newAlive, false, Optional.of(refusal.reason()));
            return lastRefusal.equals(Optional.of(refusal.reason()))
                    ? refused.withActions()
                    : refused.withActions(refusal.reason() + ": " + refusal.text(), Action.JOURNAL_WITHOUT_RESTART);
        }
        Replacement started = new Replacement(
                phase, timer, starts, 0, restarts + 1, oldAlive, false, false, Optional.empty(), Optional.of((Grown)
                        growth));
        return started.start(times, Action.JOURNAL_BEFORE, Action.START_NEW);
    }

    private Step start(ReplacementTimes times, Action... actions) {
        Replacement next = new Replacement(
                Phase.STARTING,
                timer + 1,
                starts + 1,
                attempts + 1,
                restarts,
                oldAlive,
                true,
                errorPending,
                lastRefusal,
                growth);
        return new Step(next, List.of(actions), Optional.of(times.ready()), "");
    }

    private Step newExited(ReplacementTimes times) {
        Replacement remaining = with(phase, attempts, restarts, oldAlive, false, errorPending, lastRefusal);
        return switch (phase) {
            case STARTING -> remaining.startFailed("the new instance ended before it served", times);
            case SWAP_WAITING, DRAINING, DIAGNOSING -> remaining.restoreOrRestart();
            case DESTROYING ->
                remaining.failed("the new instance ended while the old one was destroyed", Action.RESTART_UNIT);
            case NONE, BACKING_OFF, SWAPPING, RESTORING, RESTORE_WAITING, STOPPED -> remaining.withActions();
        };
    }

    private Step oldExited(ReplacementTimes times) {
        Replacement remaining = with(phase, attempts, restarts, false, newAlive, errorPending, lastRefusal);
        return switch (phase) {
            case BACKING_OFF -> remaining.start(times, Action.START_NEW);
            case DRAINING -> remaining.diagnose(times);
            case DESTROYING -> remaining.done();
            case RESTORE_WAITING -> remaining.failed("both instances ended", Action.RESTART_UNIT);
            case NONE, STOPPED -> unchanged();
            case STARTING, SWAPPING, SWAP_WAITING, DIAGNOSING, RESTORING -> remaining.withActions();
        };
    }

    /** Handles a successful change of the registry. Late results, outside of SWAPPING and RESTORING, are ignored. */
    private Step registryUpdated(ReplacementTimes times) {
        if (phase == Phase.RESTORING) {
            return oldAlive
                    ? failed("the new instance ended soon after it served; the old one serves again")
                    : failed("both instances ended", Action.RESTART_UNIT);
        }
        if (phase != Phase.SWAPPING) {
            return unchanged();
        }
        if (!newAlive) {
            return restoreOrRestart();
        }
        if (!oldAlive) {
            return moveTo(Phase.DIAGNOSING, times.bundle(), Action.REMEMBER_SIZE, Action.DIAGNOSE_OLD);
        }
        return moveTo(Phase.DRAINING, times.drain(), Action.REMEMBER_SIZE, Action.DRAIN_OLD);
    }

    private Step registryNotUpdated(ReplacementTimes times) {
        if (phase == Phase.RESTORING) {
            return oldAlive
                    ? moveTo(Phase.RESTORE_WAITING, times.swapRetry())
                    : failed("both instances ended", Action.RESTART_UNIT);
        }
        if (phase != Phase.SWAPPING) {
            return unchanged();
        }
        return newAlive ? moveTo(Phase.SWAP_WAITING, times.swapRetry()) : restoreOrRestart();
    }

    /** Repeats the change. It is idempotent, and repeating it is the only way to learn the outcome. */
    private Step registryOutcomeUnknown() {
        if (phase == Phase.RESTORING) {
            return oldAlive ? withActions(Action.RESTORE_OLD) : failed("both instances ended", Action.RESTART_UNIT);
        }
        if (phase != Phase.SWAPPING) {
            return unchanged();
        }
        return newAlive ? withActions(Action.SWAP) : restoreOrRestart();
    }

    private Step timeout(ReplacementTimes times) {
        return switch (phase) {
            case STARTING -> startTimedOut(times);
            case BACKING_OFF -> start(times, Action.START_NEW);
            case SWAP_WAITING -> moveTo(Phase.SWAPPING).withActions(Action.SWAP);
            case RESTORE_WAITING -> moveTo(Phase.RESTORING).withActions(Action.RESTORE_OLD);
            case DRAINING -> diagnose(times);
            case DIAGNOSING -> destroy(times);
            case DESTROYING -> moveTo(Phase.DESTROYING, times.destroy(), Action.DESTROY_OLD);
            case NONE, SWAPPING, RESTORING, STOPPED -> unchanged();
        };
    }

    private Step startTimedOut(ReplacementTimes times) {
        Step failed = with(phase, attempts, restarts, oldAlive, false, errorPending, lastRefusal)
                .startFailed("the new instance did not serve within " + times.ready(), times);
        List<Action> actions = new ArrayList<>(List.of(Action.DESTROY_NEW));
        actions.addAll(failed.actions());
        return new Step(failed.next(), List.copyOf(actions), failed.timeout(), failed.reason());
    }

    /** Retries after a backoff, or gives up. The old instance continues to serve. */
    private Step startFailed(String cause, ReplacementTimes times) {
        if (attempts < times.maxStarts()) {
            return oldAlive
                    ? moveTo(
                            Phase.BACKING_OFF,
                            times.backoff().multipliedBy(1L << Math.min(attempts - 1, MAX_DOUBLINGS)))
                    : start(times, Action.START_NEW);
        }
        String reason = cause + ", " + attempts + " times";
        return oldAlive ? failed(reason) : failed(reason, Action.RESTART_UNIT);
    }

    /**
     * Restores the old instance's registration. An earlier batch with an unknown outcome may have been applied. If it
     * was not, this change has no effect.
     */
    private Step restoreOrRestart() {
        return oldAlive
                ? moveTo(Phase.RESTORING).withActions(Action.RESTORE_OLD)
                : failed("both instances ended", Action.RESTART_UNIT);
    }

    private Step diagnose(ReplacementTimes times) {
        return moveTo(Phase.DIAGNOSING, times.bundle(), Action.DIAGNOSE_OLD);
    }

    private Step destroy(ReplacementTimes times) {
        return oldAlive ? moveTo(Phase.DESTROYING, times.destroy(), Action.DESTROY_OLD) : done();
    }

    private Step done() {
        return finish(Action.JOURNAL_AFTER_DONE, "", List.of());
    }

    private Step failed(String reason, Action... further) {
        return finish(Action.JOURNAL_AFTER_FAILED, reason, List.of(further));
    }

    /** Returns to the idle state. The remaining or restarted instance is the old one of the next replacement. */
    private Step finish(Action journal, String reason, List<Action> further) {
        List<Action> actions = new ArrayList<>(List.of(journal));
        actions.addAll(further);
        if (errorPending) {
            actions.add(Action.EVALUATE_AGAIN);
        }
        Replacement next = NONE.with(Phase.NONE, 0, restarts, true, false, false, lastRefusal)
                .withNumbersAfter(this);
        return new Step(next, List.copyOf(actions), Optional.empty(), reason);
    }

    private Step stop() {
        Replacement next = with(Phase.STOPPED, attempts, restarts, oldAlive, newAlive, false, lastRefusal);
        return switch (phase) {
            case NONE, STOPPED -> next.withActions();
            case STARTING, SWAPPING, SWAP_WAITING -> next.withActions(Action.DESTROY_NEW, Action.JOURNAL_INTERRUPTED);
            case DRAINING, DIAGNOSING, DESTROYING -> next.withActions(Action.DESTROY_OLD, Action.JOURNAL_INTERRUPTED);
            case BACKING_OFF, RESTORING, RESTORE_WAITING -> next.withActions(Action.JOURNAL_INTERRUPTED);
        };
    }

    private Replacement with(
            Phase phase,
            int attempts,
            int restarts,
            boolean oldAlive,
            boolean newAlive,
            boolean errorPending,
            Optional<Reason> lastRefusal) {
        return new Replacement(
                phase, timer, starts, attempts, restarts, oldAlive, newAlive, errorPending, lastRefusal, growth);
    }

    /** Continues the numbering, so that late events of this replacement are recognized. */
    private Replacement withNumbersAfter(Replacement previous) {
        return new Replacement(
                phase,
                previous.timer + 1,
                previous.starts,
                attempts,
                restarts,
                oldAlive,
                newAlive,
                errorPending,
                lastRefusal,
                growth);
    }

    private Replacement moveTo(Phase next) {
        return with(next, attempts, restarts, oldAlive, newAlive, errorPending, lastRefusal)
                .withNumbersAfter(this);
    }

    private Step moveTo(Phase next, Duration timeout, Action... actions) {
        return new Step(moveTo(next), List.of(actions), Optional.of(timeout), "");
    }

    private Step unchanged() {
        return withActions();
    }

    private Step withActions(Action... actions) {
        return withActions("", actions);
    }

    private Step withActions(String reason, Action... actions) {
        return new Step(this, List.of(actions), Optional.empty(), reason);
    }
}
