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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Owns the processes of a unit: the current one, and at most one successor. The successor gets the calls after the
 * switch, and becomes the current process when that ends, for whatever reason. If the successor fails, the old process
 * serves on. A replacement without overlap only retires the current process. No I/O; not thread-safe.
 */
final class UnitProcesses {
    private final Manifest manifest;
    private final Supplier<Map<MemoryOption, Long>> sizes;
    private final Consumer<Action> actions;
    private UnitProcess current;
    private @Nullable UnitProcess successor;
    private @Nullable Replacement replacement;
    private long lastStart;

    /** Continues from the unit's file. {@code sizes} are the grown sizes for new processes. */
    UnitProcesses(
            Manifest manifest,
            UnitFile.Content stored,
            Supplier<Map<MemoryOption, Long>> sizes,
            Consumer<Action> actions,
            Instant now) {
        this.manifest = manifest;
        this.sizes = sizes;
        this.actions = actions;
        current = restore(stored.serving(), stored.memo().phase(), now);
        lastStart = current.start();
        ProcessRecord second = stored.second();
        if (second != null) {
            UnitProcess other = restore(second, Phase.STOPPING, now);
            if (other.start() > lastStart) {
                lastStart = other.start();
                other.standBy();
                successor = other;
            } else {
                successor = current;
                current = other;
            }
        }
        Replacement.Stored running = stored.replacement();
        if (running != null) {
            boolean remains = running.old().start() == current.start() && current.phase() != Phase.DOWN;
            replacement = new Replacement(running, remains ? current : restore(running.old(), Phase.DOWN, now));
        }
    }

    /** A record without details gets this phase, and the present manifest and sizes. */
    private UnitProcess restore(ProcessRecord record, Phase phase, Instant now) {
        ProcessRecord.Details details = record.details();
        if (details == null) {
            details = new ProcessRecord.Details(
                    phase, manifest.source(), sizes.get(), WatchMark.NONE, PidFile.Launch.UNKNOWN);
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

    boolean isReplacing(UnitProcess process) {
        return replacement != null && replacement.old() == process;
    }

    long nextStart() {
        return lastStart + 1;
    }

    /** Starts the current process again, with the same instance id and ports. */
    void start(long number, Instant now) {
        current = launch(number, current.slot(), current.ports(), now);
    }

    private UnitProcess launch(long number, int slot, Map<String, Integer> ports, Instant now) {
        lastStart = Math.max(lastStart, number);
        UnitProcess process = restore(new ProcessRecord(number, slot, null, ports, "", null), Phase.STARTING, now);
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
        // The manifest may have changed since the previous keeper began the replacement.
        if (!running.overlaps()
                || (successor == null && Overlap.obstacle(manifest).isPresent())) {
            old.retire(now);
        } else if (running.isDue(now) && (old.isServing() || old.phase() == Phase.HUNG)) {
            if (successor == null) {
                UnitProcess next = launch(nextStart(), 1 - old.slot(), Map.of(), now);
                next.standBy();
                successor = next;
            } else if (successor.isStandby() && successor.phase() == Phase.READY) {
                running.awaitRegistry();
                successor.order(Step.SWITCH);
            }
        }
        if (running.beginDiagnosis(now)) {
            actions.accept(new Action.Diagnose(running));
        }
        running.diagnosis().ifPresent(diagnosis -> {
            old.release();
            if (old.phase() == Phase.DOWN && current.isServing()) {
                finish(incident -> incident.succeeded(old, current, diagnosis));
            }
        });
    }

    /** The registry has answered a switch. One that is not known to be applied is repeated. */
    void switched(UnitProcess process, boolean applied, Instant now) {
        if (process == successor && replacement != null) {
            replacement.retrySoon(now);
        }
        if (process != successor || process.phase() != Phase.READY) {
            // The batch may have overtaken later decisions.
            all().forEach(UnitProcess::publish);
        } else if (applied) {
            process.takeOver();
            current.retire(now);
        }
    }

    /** Applies the result of a readiness probe. Returns whether the phase has changed. */
    boolean probed(UnitProcess process, boolean ready, Instant now) {
        boolean changed = process.probed(ready, now);
        if (changed && !ready && process == successor && replacement != null && current.serveAgain(now)) {
            // Undoes a switch, also one with an unknown outcome. The next one follows when the successor has recovered.
            process.standBy();
            current.publish();
        }
        return changed;
    }

    /** A process that should have served hangs, or has ended. */
    void failed(UnitProcess process, String reason, Instant now) {
        Replacement running = replacement;
        if (running == null || process == running.old()) {
            return;
        }
        if (process == current) {
            fail("the new instance did not last: " + reason);
        } else if (!process.isStandby()) {
            process.standBy();
            fail("the new instance ended soon after it served; "
                    + (current.serveAgain(now) ? "the old one serves again" : "the old one is ending") + "; " + reason);
        } else {
            current.publish();
            if (!running.retryAfterFailure(now)) {
                fail("the new instance ended before it served, " + Replacement.MAX_ATTEMPTS + " times; " + reason);
            }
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
            next.takeOver();
        }
        return true;
    }

    /** Begins the stop procedure of both processes. */
    void retireAll(Instant now) {
        boolean overlaps = replacement != null && replacement.overlaps();
        finish(incident -> overlaps ? incident.interrupted() : incident.failed("stopped by an operator"));
        all().forEach(process -> process.retire(now));
    }

    /** Ends the replacement, if one runs. */
    void fail(String reason) {
        finish(incident -> incident.failed(reason));
    }

    private void finish(Function<MemoryIncident, Action> outcome) {
        Replacement finished = replacement;
        if (finished != null) {
            replacement = null;
            finished.old().release();
            actions.accept(outcome.apply(finished.incident()));
        }
    }
}
