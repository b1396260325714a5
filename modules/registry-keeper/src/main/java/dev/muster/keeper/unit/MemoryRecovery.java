// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.memory.MemoryGrowth;
import dev.muster.keeper.memory.MemoryGrowth.Grown;
import dev.muster.keeper.memory.MemoryOption;
import dev.muster.keeper.memory.MemoryPolicy;
import dev.muster.keeper.memory.MemorySizing;
import dev.muster.keeper.memory.Replacement;
import dev.muster.keeper.memory.Replacement.Action;
import dev.muster.keeper.memory.Replacement.Event;
import dev.muster.keeper.memory.Replacement.EventType;
import dev.muster.keeper.memory.Replacement.Phase;
import dev.muster.keeper.memory.Replacement.Step;
import dev.muster.keeper.memory.ReplacementTimes;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.unit.JvmMemoryMonitor.DetectedError;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers a unit from memory errors of its JVM. {@link Replacement} decides each step. This class executes the steps on
 * the two processes that the unit has meanwhile. Confined to the keeper's event loop.
 *
 * <p>In the package {@code memory} this class would need an interface with most methods of {@link UnitKeeper}.
 */
final class MemoryRecovery implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryRecovery.class);
    private static final Duration QUIET_PERIOD = Duration.ofHours(1);
    private static final int BASE_36 = 36;

    private final Manifest manifest;
    private final KeeperContext context;
    private final UnitKeeper unit;
    private final MemorySizing sizing;
    private final ReplacementTimes times;
    private final Map<MemoryOption, Long> sizes = new EnumMap<>(MemoryOption.class);
    private final Deque<Event> events = new ArrayDeque<>();
    private final JvmMemoryMonitor monitor;
    private final BundleWriter bundles;

    private Replacement state;
    private boolean replacing;
    private Instant deadline = Instant.MAX;
    private Instant lastReplacement;
    private @Nullable DetectedError pendingError;
    /** The incident of the running recovery, from its BEFORE to its AFTER. */
    private @Nullable MemoryIncident incident;

    MemoryRecovery(Manifest manifest, KeeperContext context, UnitKeeper unit, MemoryRecord previous) {
        this.manifest = manifest;
        this.context = context;
        this.unit = unit;
        this.sizes.putAll(previous.sizes());
        this.monitor = new JvmMemoryMonitor(manifest, context, previous.reported(), error -> pendingError = error);
        this.bundles = new BundleWriter(manifest, context);
        this.lastReplacement = context.clock().instant();
        this.state = idle(previous.restarts());
        Map<MemoryOption, Long> caps = new EnumMap<>(MemoryOption.class);
        manifest.memory().capBytes().ifPresent(cap -> {
            for (MemoryOption option : MemoryOption.values()) {
                caps.put(option, cap);
            }
        });
        this.sizing = new MemorySizing(new MemoryPolicy(
                manifest.memory().growthPercent(), caps, manifest.memory().restarts(), MemoryPolicy.RESERVE_BYTES));
        ReplacementTimes defaults = ReplacementTimes.DEFAULT;
        this.times = new ReplacementTimes(
                manifest.start(),
                defaults.swapRetry(),
                manifest.drain(),
                defaults.bundle(),
                defaults.destroy(),
                defaults.backoff(),
                defaults.maxStarts());
    }

    /** The state to store in the unit's file. */
    MemoryRecord toRecord() {
        return new MemoryRecord(Map.copyOf(sizes), state.restarts(), monitor.reported());
    }

    /** The minimum memory sizes for the next start. */
    Map<MemoryOption, Long> sizes() {
        return sizes;
    }

    @Override
    public void close() {
        monitor.close();
    }

    // ---- events ---------------------------------------------------------------------------------------------------

    /** Handles pending errors and expired deadlines, and probes the replacement process. */
    void tick(Instant now) {
        if (unit.isServing()) {
            unit.process().ifPresent(process -> monitor.watch(process, unit.log(), unit.isAdopted()));
        }
        if (replacing && !unit.isServing()) {
            abort("the unit was stopped or hangs");
        }
        if (!now.isBefore(deadline)) {
            deadline = Instant.MAX;
            handle(Event.of(EventType.TIMEOUT, state.timer()));
        }
        if (state.phase() == Phase.STARTING) {
            int start = state.starts();
            unit.probeReplacement(() -> handle(Event.of(EventType.NEW_READY, start)));
        }
        finishSerialRestart();
        DetectedError error = pendingError;
        if (error != null && incident == null && unit.isServing() && !unit.isPaused()) {
            pendingError = null;
            evaluate(error);
        }
        if (!replacing && state.restarts() > 0 && now.isAfter(lastReplacement.plus(QUIET_PERIOD))) {
            handle(Event.of(EventType.QUIET_PERIOD_ENDED));
        }
    }

    /** Handles the end or the failed start of the second process. */
    void secondProcessExited() {
        handle(Event.of(unit.isSwapped() ? EventType.OLD_EXITED : EventType.NEW_EXITED, state.starts()));
    }

    /**
     * Handles the end of the unit's own process.
     *
     * @return whether the old process serves again, so that the unit continues without a restart
     */
    boolean ownProcessExited() {
        if (!replacing) {
            return false;
        }
        if (unit.isServing()
                && unit.isSwapped()
                && (state.phase() == Phase.DRAINING || state.phase() == Phase.DIAGNOSING)) {
            handle(Event.of(EventType.NEW_EXITED, state.starts()));
            return true;
        }
        MemoryIncident current = incident;
        if (current != null) {
            sizes.put(current.growth().option(), current.growth().toBytes());
        }
        abort("the process ended before it was stopped; the next one gets the new size");
        return false;
    }

    /** Aborts the replacement and kills the second process. */
    private void abort(String reason) {
        LOG.info("{}: aborting the replacement: {}", manifest.unit(), reason);
        handle(Event.of(EventType.STOP));
        state = idle(state.restarts());
    }

    private void evaluate(DetectedError error) {
        if (unit.process().filter(error.process()::equals).isEmpty()) {
            return;
        }
        MemoryGrowth growth = sizing.next(
                error.error().kind(),
                unit.launchCommand(),
                error.effectiveSizes(),
                state.restarts(),
                context.processes().availableMemory());
        if (growth instanceof Grown grown) {
            incident = new MemoryIncident(newBundleName(), error, grown, unit.hasFixedPort());
            lastReplacement = context.clock().instant();
            if (unit.hasFixedPort()) {
                restartSerially();
                return;
            }
        }
        handle(Event.errorSeen(growth));
    }

    // ---- serial restart: one process after the other --------------------------------------------------------------

    /** Writes the bundle and then restarts the unit, because two processes cannot listen on the same fixed port. */
    private void restartSerially() {
        MemoryIncident current = currentIncident();
        recordBefore("its ports are fixed, so it is stopped before it is started again");
        state = idle(state.restarts() + 1);
        sizes.put(current.growth().option(), current.growth().toBytes());
        unit.save();
        bundles.write(current, unit.log(), () -> {
            if (unit.isServing()
                    && unit.process().filter(current.process()::equals).isPresent()) {
                unit.restart();
            }
        });
    }

    private void finishSerialRestart() {
        MemoryIncident current = incident;
        if (current == null || !current.serial()) {
            return;
        }
        if (unit.isStoppedOrGivenUp()) {
            record(IncidentType.MEMORY_ERROR_WITH_RESTART_AFTER, "FAILED: stopped by an operator, or given up");
            incident = null;
        } else if (unit.isServing()
                && unit.process().filter(current.process()::equals).isEmpty()) {
            recordSuccess();
            incident = null;
        }
    }

    // ---- rolling replacement: two processes at the same time ------------------------------------------------------

    /** Handles an event and all events that its actions cause. Reentrant calls only enqueue their event. */
    private void handle(Event event) {
        events.add(event);
        if (events.size() > 1) {
            return;
        }
        while (!events.isEmpty()) {
            Step step = state.handle(events.getFirst(), times);
            state = step.next();
            step.timeout()
                    .ifPresent(timeout -> deadline = context.clock().instant().plus(timeout));
            step.actions().forEach(action -> execute(action, step.reason()));
            replacing = state.phase() != Phase.NONE && state.phase() != Phase.STOPPED;
            if (!replacing) {
                deadline = Instant.MAX;
            }
            events.removeFirst();
        }
        unit.save();
    }

    private void execute(Action action, String reason) {
        switch (action) {
            case JOURNAL_BEFORE -> recordBefore("a larger instance is started beside it");
            case START_NEW -> {
                if (!unit.startSecondProcess(currentIncident().growth().launch())) {
                    events.add(Event.of(EventType.NEW_EXITED, state.starts()));
                }
            }
            case SWAP -> swapRegistrations();
            case REMEMBER_SIZE -> {
                Grown growth = currentIncident().growth();
                sizes.put(growth.option(), growth.toBytes());
                unit.swapProcesses();
            }
            case DRAIN_OLD -> LOG.info("{}: draining the old process", manifest.unit());
            case DIAGNOSE_OLD -> {
                MemoryIncident current = currentIncident();
                bundles.write(current, unit.log(), () -> {
                    if (current.equals(incident)) {
                        handle(Event.of(EventType.BUNDLE_DONE));
                    }
                });
            }
            case DESTROY_OLD, DESTROY_NEW -> unit.killSecondProcess();
            case RESTORE_OLD -> {
                unit.swapProcesses();
                unit.registerAsUp();
                unit.killSecondProcess();
                events.add(Event.of(EventType.REGISTRY_UPDATED));
            }
            case JOURNAL_AFTER_DONE -> {
                recordSuccess();
                incident = null;
            }
            case JOURNAL_AFTER_FAILED ->
                recordOutcome(IncidentType.MEMORY_ERROR_WITH_RESTART_AFTER, "FAILED: " + reason);
            case JOURNAL_INTERRUPTED ->
                recordOutcome(IncidentType.INTERRUPTED, "the unit ended or was stopped before the outcome was known");
            case JOURNAL_WITHOUT_RESTART -> {
                LOG.warn("{}: no replacement after the memory error: {}", manifest.unit(), reason);
                unit.recordIncident(
                        IncidentType.MEMORY_ERROR_WITHOUT_RESTART, manifest.unit() + "." + newBundleName(), reason);
            }
            // The next tick evaluates a pending error. The unit's own state machine restarts an ended process.
            case EVALUATE_AGAIN, RESTART_UNIT -> {}
        }
    }

    private void swapRegistrations() {
        var unused = unit.swapRegistrations()
                .handleAsync(
                        (outcome, failure) -> {
                            handle(Event.of(failure == null ? outcome : EventType.REGISTRY_OUTCOME_UNKNOWN));
                            return null;
                        },
                        context.loop())
                .exceptionally(failure -> {
                    LOG.error("cannot handle the outcome of swapping registrations; please report this", failure);
                    return null;
                });
    }

    // ---- incidents ------------------------------------------------------------------------------------------------

    private void recordBefore(String method) {
        MemoryIncident current = currentIncident();
        int number = state.restarts() + (current.serial() ? 1 : 0);
        record(
                IncidentType.MEMORY_ERROR_WITH_RESTART_BEFORE,
                current.announcement(number, manifest.memory().restarts(), method));
    }

    private void recordSuccess() {
        record(
                IncidentType.MEMORY_ERROR_WITH_RESTART_AFTER,
                currentIncident().success(unit.process().map(ProcessId::pid).orElse(0L)));
    }

    private void recordOutcome(IncidentType type, String text) {
        record(type, text);
        incident = null;
    }

    private void record(IncidentType type, String text) {
        unit.recordIncident(type, manifest.unit() + "." + currentIncident().bundle(), text);
    }

    private MemoryIncident currentIncident() {
        MemoryIncident current = incident;
        if (current == null) {
            throw new IllegalStateException("no recovery of " + manifest.unit() + " is running");
        }
        return current;
    }

    private String newBundleName() {
        return "m" + Long.toString(context.clock().instant().toEpochMilli(), BASE_36);
    }

    /** A state without a running replacement, but with the number of previous restarts. */
    private static Replacement idle(int restarts) {
        Replacement none = Replacement.NONE;
        return new Replacement(
                none.phase(),
                none.timer(),
                none.starts(),
                none.attempts(),
                restarts,
                none.oldAlive(),
                none.newAlive(),
                none.errorPending(),
                none.lastRefusal(),
                none.growth());
    }
}
