// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.replacement;

import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.OverlapCheck;
import dev.muster.keeper.memory.MemoryOption;
import dev.muster.keeper.memory.ReportedErrorPosition;
import dev.muster.keeper.process.PidFile;
import dev.muster.keeper.unit.lifecycle.Action;
import dev.muster.keeper.unit.lifecycle.Action.Step;
import dev.muster.keeper.unit.lifecycle.Phase;
import dev.muster.keeper.unit.lifecycle.ProcessRecord;
import dev.muster.keeper.unit.lifecycle.UnitManifests;
import dev.muster.keeper.unit.lifecycle.UnitProcess;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Owns the processes of a unit: the current one, and at most one successor. The successor gets the calls once the
 * registration is switched to it, and becomes the current process when the old process ends, for whatever reason. If
 * the successor fails, the old process serves on. A replacement without overlap only retires the current process. No
 * I/O; not thread-safe.
 */
public final class UnitProcesses {
    /**
     * The part of the unit's file that describes its processes.
     *
     * @param phase the phase of the serving process
     * @param lastStart the number of the last start, whose process may have exited; 0 if that is unknown
     */
    public record Stored(
            ProcessRecord serving,
            Phase phase,
            @Nullable ProcessRecord second,
            Replacement.@Nullable Stored replacement,
            long lastStart) {}

    private final UnitManifests manifests;
    private final Function<Manifest, Map<MemoryOption, Long>> sizes;
    private final Consumer<Action> actions;
    private UnitProcess current;
    private @Nullable UnitProcess successor;
    private @Nullable Replacement replacement;
    private long lastStart;

    /** Whether starts are blocked, because a process that the unit's file does not name may still run. */
    private boolean areStartsBlocked;

    /**
     * Restores the processes from the unit's state file.
     *
     * @param sizes returns the memory sizes for a new process of a manifest, as far as the keeper has raised them after
     *     memory errors
     * @param target the manifest of the running deployment
     */
    public UnitProcesses(
            UnitManifests manifests,
            Stored stored,
            Optional<Manifest> target,
            Function<Manifest, Map<MemoryOption, Long>> sizes,
            Consumer<Action> actions,
            Instant now) {
        this.manifests = manifests;
        this.sizes = sizes;
        this.actions = actions;
        Replacement.Stored running = stored.replacement();
        Optional<Manifest> next = target.filter(manifest -> running != null && running.incident() == null);
        long oldStart = running == null ? 0 : running.old().start();
        Function<ProcessRecord, Manifest> loaded =
                record -> next.filter(manifest -> record.start() > oldStart).orElse(manifests.inForce());
        current = restore(stored.serving(), loaded.apply(stored.serving()), stored.phase(), now);
        lastStart = Math.max(current.start(), stored.lastStart());
        ProcessRecord second = stored.second();
        if (second != null) {
            UnitProcess other = restore(second.withSlot(1 - current.slot()), loaded.apply(second), Phase.STOPPING, now);
            other.standBy();
            lastStart = Math.max(lastStart, other.start());
            if (other.start() > current.start()) {
                successor = other;
            } else {
                successor = current;
                current = other;
            }
        }
        if (running != null) {
            boolean remains = running.old().start() == current.start() && current.phase() != Phase.DOWN;
            UnitProcess old = remains ? current : restore(running.old(), manifests.inForce(), Phase.DOWN, now);
            replacement = Optional.<ReplacementCause>ofNullable(running.incident())
                    .or(() -> next.map(ReplacementCause.NewManifest::new))
                    .map(cause -> new Replacement(running, cause, old))
                    .orElse(null);
        }
    }

    /**
     * Creates a process from its stored record. If the record has no details, the process gets the given phase and
     * manifest, and the memory sizes that the keeper has currently raised.
     */
    private UnitProcess restore(ProcessRecord record, Manifest manifest, Phase phase, Instant now) {
        ProcessRecord.Details details = record.details();
        if (details == null) {
            details = new ProcessRecord.Details(
                    phase,
                    manifest.source(),
                    sizes.apply(manifest),
                    ReportedErrorPosition.NONE,
                    null,
                    PidFile.Launch.UNKNOWN,
                    null,
                    false,
                    false,
                    null,
                    null);
        }
        return new UnitProcess(record, details, manifest, actions, now);
    }

    /** The current process, which is the older one during an overlap. Its phase is DOWN if no process runs. */
    public UnitProcess current() {
        return current;
    }

    /**
     * The process that the unit's registration describes: the successor after the switch, otherwise the current one.
     */
    public UnitProcess serving() {
        return successor == null || successor.isStandby() ? current : successor;
    }

    /** The serving process, followed by the other one if there are two. */
    public List<UnitProcess> all() {
        if (successor == null) {
            return List.of(current);
        }
        return successor.isStandby() ? List.of(current, successor) : List.of(successor, current);
    }

    public Optional<Replacement> replacement() {
        return Optional.ofNullable(replacement);
    }

    /** Whether this process is being replaced because of a memory error. */
    public boolean isHealing(UnitProcess process) {
        return replacement != null
                && replacement.old() == process
                && replacement.incident().isPresent();
    }

    /** The manifest that a new process gets. */
    public Manifest nextManifest() {
        return replacement().flatMap(Replacement::target).orElse(manifests.inForce());
    }

    public boolean areStartsBlocked() {
        return areStartsBlocked;
    }

    public void blockStarts(boolean blocked) {
        areStartsBlocked = blocked;
    }

    public long nextStart() {
        return lastStart + 1;
    }

    /** The start number of the process that will replace this one. */
    public long startAfter(UnitProcess process) {
        return successor == null || successor == process ? nextStart() : successor.start();
    }

    /**
     * Starts a new current process in place of the one that has ended, with the same log and ports.
     *
     * @param isSuccessor whether the new process continues the registration of the ended one
     */
    public void start(long number, boolean isSuccessor, Instant now) {
        UnitProcess last = current;
        current = launch(number, last.slot(), last.ports(), now);
        if (last.isRecycled() && (replacement == null || replacement.old() != last)) {
            current.continueCycle(last);
        } else if (isSuccessor) {
            current.inheritClaim(last);
        }
    }

    private UnitProcess launch(long number, int slot, Map<String, Integer> ports, Instant now) {
        lastStart = Math.max(lastStart, number);
        UnitProcess process =
                restore(new ProcessRecord(number, slot, null, ports, "", null), nextManifest(), Phase.STARTING, now);
        process.order(Step.START);
        return process;
    }

    public void begin(Replacement next) {
        replacement = next;
    }

    /** Takes all steps that are due. */
    public void tick(Instant now) {
        if (replacement != null) {
            advance(replacement, now);
        }
        all().forEach(process -> process.tick(now));
    }

    private void advance(Replacement running, Instant now) {
        UnitProcess old = running.old();
        switch (ReplacementStep.of(old, successor, overlaps(running), running.isDue(now) && !areStartsBlocked)) {
            case START -> {
                UnitProcess next = launch(nextStart(), 1 - old.slot(), Map.of(), now);
                next.standBy();
                successor = next;
            }
            case SWITCH -> {
                UnitProcess next = Objects.requireNonNull(successor);
                if (!running.isTentative()) {
                    next.takeOver(old);
                    old.retireWhenUnlisted(running.isDeployment(), now);
                } else if (!now.isBefore(next.since().plus(Replacement.MAX_STANDBY))) {
                    actions.accept(running.incident().orElseThrow().unneeded(old));
                    next.retire(now);
                    finish();
                    return;
                }
            }
            case RETIRE -> {
                if (running.isDeployment()) {
                    old.retireWhenUnlisted(old.manifest().source().copy() > 0, now);
                } else {
                    old.retire(now);
                }
            }
            case WAIT, DRAIN, STOP, VERIFY -> {
                // These steps end with an event of a process.
            }
        }
        running.incident().ifPresent(incident -> diagnose(running, incident, now));
    }

    /**
     * Whether the replacement can still overlap. The keeper may have loaded another manifest since the memory error.
     */
    private boolean overlaps(Replacement running) {
        return running.overlaps()
                && (successor != null
                        || running.isDeployment()
                        || (OverlapCheck.obstacle(manifests.inForce()).isEmpty() && manifests.isPrepared()));
    }

    private void diagnose(Replacement running, MemoryIncident incident, Instant now) {
        UnitProcess old = running.old();
        if (running.isDiagnosisDue(now)) {
            running.beginDiagnosis(now);
            actions.accept(new Action.Diagnose(
                    old,
                    incident.name(),
                    incident.facts(),
                    all().stream()
                            .filter(process -> process.slot() != old.slot())
                            .findFirst(),
                    running::diagnosed));
        }
        running.diagnosis().ifPresent(diagnosis -> {
            old.delay().release();
            if (old.phase() == Phase.DOWN && current.isServing()) {
                actions.accept(incident.succeeded(old, current, diagnosis));
                finish();
            }
        });
    }

    /** Applies the result of a readiness probe. */
    public void probed(UnitProcess process, boolean ready, Instant now) {
        Replacement running = replacement;
        boolean isSetback = !ready && process == successor && process.phase() == Phase.READY && !process.isStandby();
        if (running != null && isSetback) {
            switchBack(now);
            if (current.isServing()) {
                retrySwitch(running, now);
            }
        }
        process.probed(ready, now);
    }

    /**
     * Schedules another switch, which happens once the successor has recovered. Aborts a deployment that has no
     * attempts left.
     */
    private void retrySwitch(Replacement running, Instant now) {
        if (!running.isDeployment()) {
            running.retrySoon(now);
            return;
        }
        running.attemptFailed(now);
        if (!running.hasAttemptsLeft()) {
            abort("the new process failed its readiness probe whenever it got calls", now);
        }
    }

    /** Lets the old process serve again, unless it was asked to exit. */
    private void switchBack(Instant now) {
        UnitProcess next = successor;
        current.serveAgain(now);
        if (next != null && !next.isStandby() && (current.isServing() || !next.isActive())) {
            current.takeOver(next);
        }
    }

    /** Handles the hang or unplanned exit of a process. Only a failure of the new process affects a replacement. */
    public void failed(UnitProcess process, String reason, Instant now) {
        Replacement running = replacement;
        if (running == null || process == running.old()) {
            return;
        }
        if (running.isDeployment()) {
            abort("the new process failed: " + reason, now);
        } else if (process == current) {
            fail("the new instance did not last: " + reason);
        } else if (!process.isStandby()) {
            switchBack(now);
            fail("the new instance ended soon after it served; "
                    + (current.isServing() ? "the old one serves again, if it still runs" : "the old one is ending")
                    + "; " + reason);
        } else {
            running.attemptFailed(now);
            if (!running.hasAttemptsLeft()) {
                fail("the new instance ended before it served, " + Replacement.MAX_ATTEMPTS + " times; " + reason);
            }
        }
    }

    /**
     * Fails the replacement and stops its new process. The old one keeps serving, unless it was already asked to exit.
     */
    public void abort(String reason, Instant now) {
        Replacement running = replacement;
        if (running != null) {
            if (current == running.old()) {
                switchBack(now);
            }
            all().stream()
                    .filter(process -> process.start() > running.old().start())
                    .forEach(process -> retireFailed(process, now));
            fail(reason);
        }
    }

    /**
     * Stops a failed new process. The stop waits until the registry and the proxies have dropped the process only if
     * the old process serves. Otherwise nothing serves, and a process of the previous manifest has to start soon.
     */
    private static void retireFailed(UnitProcess process, Instant now) {
        if (process.isStandby()) {
            process.retireWhenUnlisted(true, now);
        } else {
            process.retire(now);
        }
    }

    /**
     * Handles a planned exit. A successor that was receiving calls is restarted at once, while the old process drains.
     */
    public void recycled(UnitProcess process, Instant now) {
        process.recycled(now);
        if (process == successor && !process.isStandby()) {
            UnitProcess next = launch(nextStart(), process.slot(), process.ports(), now);
            next.continueCycle(process);
            successor = next;
        } else if (successor != null) {
            remove(process);
        }
    }

    /** Forgets one of two processes, because it has exited. */
    public void remove(UnitProcess ended) {
        UnitProcess next = Objects.requireNonNull(successor);
        successor = null;
        if (ended == current) {
            current = next;
        }
        if (current.isStandby()) {
            current.takeOver(ended);
        }
    }

    /** Begins the stop procedure of all processes, without waiting for the registry or for open connections. */
    public void retireAll(Instant now) {
        interrupt();
        for (UnitProcess process : all()) {
            process.retire(now);
            process.unlisted(now);
            process.idle();
            process.delay().spareUntil(Instant.MIN);
        }
    }

    /** Ends the replacement because the unit is being stopped. */
    public void interrupt() {
        replacement()
                .ifPresent(running -> running.incident()
                        .map(incident ->
                                running.overlaps() ? incident.interrupted() : incident.failed("stopped by an operator"))
                        .ifPresent(actions));
        finish();
    }

    /** Ends the running replacement, if there is one, as failed. */
    public void fail(String reason) {
        replacement().ifPresent(running -> {
            running.failed(reason);
            running.incident().map(incident -> incident.failed(reason)).ifPresent(actions);
        });
        finish();
    }

    /** Clears the replacement after its outcome has been reported. */
    public void finish() {
        replacement().ifPresent(finished -> finished.old().delay().release());
        replacement = null;
    }
}
