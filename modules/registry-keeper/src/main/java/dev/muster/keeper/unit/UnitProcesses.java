// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.Overlap;
import dev.muster.keeper.memory.MemoryOption;
import dev.muster.keeper.memory.WatchMark;
import dev.muster.keeper.process.PidFile;
import dev.muster.keeper.unit.Action.Step;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Owns the processes of a unit: the current one, and at most one successor. The successor gets the calls after the
 * switch, and becomes the current process when that ends, for whatever reason. If the successor fails, the old process
 * serves on. A replacement without overlap only retires the current process. No I/O; not thread-safe.
 */
final class UnitProcesses {
    private final UnitManifests manifests;
    private final Function<Manifest, Map<MemoryOption, Long>> sizes;
    private final Consumer<Action> actions;
    private UnitProcess current;
    private @Nullable UnitProcess successor;
    private @Nullable Replacement replacement;
    private long lastStart;

    /**
     * Continues from the unit's file.
     *
     * @param sizes the grown sizes for a new process
     * @param target the manifest of the running deployment
     */
    UnitProcesses(
            UnitManifests manifests,
            UnitFile.Content stored,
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
        current = restore(
                stored.serving(), loaded.apply(stored.serving()), stored.memo().phase(), now);
        lastStart = Math.max(
                current.start(),
                stored.deployment().map(Deployment.Stored::lastStart).orElse(0L));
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
        if (running != null && (running.incident() != null || next.isPresent())) {
            boolean remains = running.old().start() == current.start() && current.phase() != Phase.DOWN;
            replacement = new Replacement(
                    running,
                    next.orElse(null),
                    remains ? current : restore(running.old(), manifests.inForce(), Phase.DOWN, now));
        }
    }

    /** A record without details gets this phase, this manifest and the present sizes. */
    private UnitProcess restore(ProcessRecord record, Manifest manifest, Phase phase, Instant now) {
        ProcessRecord.Details details = record.details();
        if (details == null) {
            details = new ProcessRecord.Details(
                    phase,
                    manifest.source(),
                    sizes.apply(manifest),
                    WatchMark.NONE,
                    null,
                    PidFile.Launch.UNKNOWN,
                    null,
                    false,
                    false,
                    null);
        }
        return new UnitProcess(record, details, manifest, actions, now);
    }

    /** Has the phase DOWN if no process runs. */
    UnitProcess current() {
        return current;
    }

    /** The process that stands for the unit. */
    UnitProcess serving() {
        return successor == null || successor.isStandby() ? current : successor;
    }

    /** The serving process, followed by the other one if there are two. */
    List<UnitProcess> all() {
        if (successor == null) {
            return List.of(current);
        }
        return successor.isStandby() ? List.of(current, successor) : List.of(successor, current);
    }

    Optional<Replacement> replacement() {
        return Optional.ofNullable(replacement);
    }

    /** Whether a memory error of this process is being dealt with. */
    boolean isHealing(UnitProcess process) {
        return replacement != null
                && replacement.old() == process
                && replacement.incident().isPresent();
    }

    /** The manifest that a new process gets. */
    Manifest nextManifest() {
        return replacement().flatMap(Replacement::target).orElse(manifests.inForce());
    }

    long nextStart() {
        return lastStart + 1;
    }

    /** The number of the start that takes the place of a process. */
    long startAfter(UnitProcess process) {
        return successor == null || successor == process ? nextStart() : successor.start();
    }

    /**
     * Starts the current process again, with the same log and ports.
     *
     * @param isSuccessor whether it continues the registration of the last one
     */
    void start(long number, boolean isSuccessor, Instant now) {
        UnitProcess last = current;
        current = launch(number, last.slot(), last.ports(), now);
        if (isSuccessor) {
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

    void begin(Replacement next) {
        replacement = next;
    }

    /** Takes all steps that are due. */
    void tick(Instant now) {
        if (replacement != null) {
            advance(replacement, now);
        }
        all().forEach(process -> process.tick(now));
    }

    private void advance(Replacement running, Instant now) {
        UnitProcess old = running.old();
        if (running.target().isPresent() && !running.overlaps()) {
            old.retireWhenUnlisted(old.manifest().source().copy() > 0, now);
        } else if (!running.overlaps() || (successor == null && running.target().isEmpty() && !mayStillOverlap())) {
            old.retire(now);
        } else if (running.isDue(now) && (old.isServing() || old.phase() == Phase.HUNG)) {
            if (successor == null) {
                UnitProcess next = launch(nextStart(), 1 - old.slot(), Map.of(), now);
                next.standBy();
                successor = next;
            } else if (successor.isStandby() && successor.phase() == Phase.READY) {
                successor.takeOver(old);
                old.retireWhenUnlisted(running.target().isPresent(), now);
            }
        }
        running.incident().ifPresent(incident -> diagnose(running, incident, now));
    }

    /** The keeper may have loaded another manifest since the memory error. */
    private boolean mayStillOverlap() {
        return Overlap.obstacle(manifests.inForce()).isEmpty() && manifests.isPrepared();
    }

    private void diagnose(Replacement running, MemoryIncident incident, Instant now) {
        UnitProcess old = running.old();
        if (running.beginDiagnosis(now)) {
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

    /** Applies the result of a readiness probe. Returns whether the phase has changed. */
    boolean probed(UnitProcess process, boolean ready, Instant now) {
        Replacement running = replacement;
        boolean isSetback = !ready && process == successor && process.phase() == Phase.READY && !process.isStandby();
        // The next switch follows when the successor has recovered.
        if (running != null && isSetback && switchBack(now)) {
            if (running.target().isEmpty()) {
                running.retrySoon(now);
            } else if (!running.retryAfterFailure(now)) {
                abort("the new process failed its readiness probe whenever it got calls", now);
            }
        }
        return process.probed(ready, now);
    }

    /** Returns whether the old process serves again. */
    private boolean switchBack(Instant now) {
        UnitProcess next = successor;
        boolean serves = current.serveAgain(now);
        if (next != null && !next.isStandby() && (serves || !next.isActive())) {
            current.takeOver(next);
        }
        return serves;
    }

    /** A process that should have served hangs, or has ended. */
    void failed(UnitProcess process, String reason, Instant now) {
        Replacement running = replacement;
        if (running == null || process == running.old()) {
            return;
        }
        if (running.target().isPresent()) {
            abort("the new process failed: " + reason, now);
        } else if (process == current) {
            fail("the new instance did not last: " + reason);
        } else if (!process.isStandby()) {
            fail("the new instance ended soon after it served; "
                    + (switchBack(now) ? "the old one serves again" : "the old one is ending") + "; " + reason);
        } else if (!running.retryAfterFailure(now)) {
            fail("the new instance ended before it served, " + Replacement.MAX_ATTEMPTS + " times; " + reason);
        }
    }

    /** Ends the replacement with its new process. The old one serves on, unless it was asked to end. */
    void abort(String reason, Instant now) {
        Replacement running = replacement;
        if (running != null) {
            if (current == running.old()) {
                var unused = switchBack(now);
            }
            all().stream()
                    .filter(process -> process.start() > running.old().start())
                    .forEach(process -> retireFailed(process, now));
            fail(reason);
        }
    }

    /** If nothing else serves, the former manifest has to start soon, whatever the registry or a proxy says. */
    private static void retireFailed(UnitProcess process, Instant now) {
        if (process.isStandby()) {
            process.retireWhenUnlisted(true, now);
        } else {
            process.retire(now);
        }
    }

    /** Forgets a process that has ended, unless it is the last one. Returns whether another process remains. */
    boolean remove(UnitProcess ended) {
        UnitProcess next = successor;
        if (next == null) {
            return false;
        }
        successor = null;
        if (ended == current) {
            current = next;
        }
        if (current.isStandby()) {
            current.takeOver(ended);
        }
        return true;
    }

    /** Begins the stop procedure of both processes, and waits for no registry. */
    void retireAll(Instant now) {
        interrupt();
        for (UnitProcess process : all()) {
            process.retire(now);
            process.unlisted(now);
            process.idle();
            process.delay().spareUntil(Instant.MIN);
        }
    }

    /** Ends the replacement for an operator who stops the unit. */
    void interrupt() {
        replacement()
                .ifPresent(running -> running.incident()
                        .map(incident ->
                                running.overlaps() ? incident.interrupted() : incident.failed("stopped by an operator"))
                        .ifPresent(actions));
        finish();
    }

    /** Ends the replacement, if one runs. */
    void fail(String reason) {
        replacement().ifPresent(running -> {
            running.failed(reason);
            running.incident().map(incident -> incident.failed(reason)).ifPresent(actions);
        });
        finish();
    }

    /** Forgets the replacement, whose outcome is reported. */
    void finish() {
        replacement().ifPresent(finished -> finished.old().delay().release());
        replacement = null;
    }
}
