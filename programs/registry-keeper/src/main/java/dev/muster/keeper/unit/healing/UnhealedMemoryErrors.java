// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.healing;

import dev.muster.keeper.memory.MemoryError;
import dev.muster.keeper.memory.MemoryErrorKind;
import dev.muster.keeper.memory.MemoryGrowth;
import dev.muster.keeper.unit.lifecycle.Action;
import dev.muster.keeper.unit.lifecycle.PendingError;
import dev.muster.keeper.unit.lifecycle.Phase;
import dev.muster.keeper.unit.lifecycle.UnitProcess;
import dev.muster.keeper.unit.replacement.Replacement;
import dev.muster.reserved.IncidentType;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the memory errors that lead to no replacement. The errors of one process share an incident as long as their
 * kind and the refusal reason are the same, and so do all retries of a unit that was given up. An incident has at most
 * one bundle. A heap dump pauses the JVM, so the bundle waits until the JVM gets no calls. No I/O; not thread-safe.
 *
 * <p>Two rules apply if the JVM fails within a minute after an error other than STACK, THREADS or ARRAY_SIZE. If the
 * keeper ends within a minute after the error, they also apply in the first minute of the next keeper.
 *
 * <p>First, the incident gets its bundle as soon as the JVM is not ready, hangs or has ended. That delays a restart by
 * at most 15 s if the JVM is silent, and by at most a minute if it answers within those 15 s. {@code memory_diagnosed}
 * then names the largest classes.
 *
 * <p>Second, without the probe {@code alive}, 30 s of not being ready count as a hang, unless {@code restarts} is 0.
 * That also holds for a JVM that was not ready before its error.
 */
public final class UnhealedMemoryErrors {
    /**
     * The persistent form of the last process that ran out of memory, stored in the unit's file.
     *
     * @param start the start number of the process
     * @param facts for the description of the bundle
     * @param hasBundle whether the bundle is complete
     */
    public record Stored(
            long start,
            MemoryErrorKind kind,
            MemoryGrowth.Reason reason,
            String name,
            Map<String, String> facts,
            boolean hasBundle) {}

    private static final class Report {
        final long start;
        final MemoryErrorKind kind;
        final MemoryGrowth.Reason reason;
        final String name;
        boolean isDiagnosing;
        boolean hasBundle;

        Report(long start, MemoryErrorKind kind, MemoryGrowth.Reason reason, String name) {
            this.start = start;
            this.kind = kind;
            this.reason = reason;
            this.name = name;
        }
    }

    /**
     * The last process that ran out of memory. If it fails before {@code until}, the failure is attributed to that
     * error.
     */
    private record Suspect(UnitProcess process, Map<String, String> facts, Report report, Instant until) {}

    private final BooleanSupplier hasGivenUp;
    private final Consumer<Action> actions;
    private final Map<MemoryErrorKind, Report> reports = new EnumMap<>(MemoryErrorKind.class);
    private @Nullable Suspect suspect;

    public UnhealedMemoryErrors(BooleanSupplier hasGivenUp, Consumer<Action> actions) {
        this.hasGivenUp = hasGivenUp;
        this.actions = actions;
    }

    /**
     * Restores the state from the unit's file. The period in which a failure is attributed to the error starts again,
     * because the process may have failed while no keeper ran.
     */
    public void resume(Stored stored, UnitProcess current, Instant now) {
        if (stored.start() == current.start()) {
            Report report = new Report(stored.start(), stored.kind(), stored.reason(), stored.name());
            report.hasBundle = stored.hasBundle();
            reports.put(report.kind, report);
            suspect = new Suspect(current, stored.facts(), report, now.plus(PendingError.AFTERMATH));
        }
    }

    @Nullable
    Stored toRecord() {
        if (suspect == null) {
            return null;
        }
        Report report = suspect.report();
        return new Stored(
                suspect.process().start(), report.kind, report.reason, report.name, suspect.facts(), report.hasBundle);
    }

    /** Forgets an error that no failure has followed in time. */
    public void tick(Instant now) {
        if (suspect != null && now.isAfter(suspect.until()) && suspect.process().phase() != Phase.UNREADY) {
            suspect = null;
        }
    }

    /**
     * Records a memory error that leads to no replacement. {@code names} supplies the incident name if the error needs
     * a new incident.
     */
    void add(
            UnitProcess process, MemoryError error, MemoryGrowth.Refused refusal, Supplier<String> names, Instant now) {
        Report report = reports.get(error.kind());
        if (report == null
                || report.reason != refusal.reason()
                || (report.start != process.start() && !hasGivenUp.getAsBoolean())) {
            report = new Report(process.start(), error.kind(), refusal.reason(), names.get());
            reports.put(error.kind(), report);
            Map<String, String> fields = error.fields(process.exhaustedSize(error.kind()));
            fields.put("reason", refusal.reason().name());
            actions.accept(new Action.RecordIncident(
                    IncidentType.MEMORY_ERROR_WITHOUT_RESTART,
                    report.name,
                    refusal.reason() + ": " + refusal.text() + "; " + error.describe() + " (pid " + process.pid() + ")"
                            + error.evidenceClause(),
                    fields));
        }
        // Link the process to this incident, unless the error is minor and the process has recently run out of memory.
        // The incident of that earlier error explains a failure better.
        if (error.isExhaustion() || suspicionOf(process).isEmpty()) {
            process.reported(process.reported().withMemoryIncident(report.name));
        }
        if (error.isExhaustion()) {
            suspect = new Suspect(process, mostTelling(process, error), report, now.plus(PendingError.AFTERMATH));
        }
    }

    /**
     * Returns the facts for the bundle, preferring an earlier error of the same kind unless only the new one has a code
     * location. A JVM with a full heap repeats its error, but can seldom print the stack trace again.
     */
    private Map<String, String> mostTelling(UnitProcess process, MemoryError next) {
        return suspicionOf(process)
                .filter(last -> last.report().kind == next.kind())
                .map(Suspect::facts)
                .filter(first -> MemoryError.hasSite(first) || next.site().isEmpty())
                .orElseGet(next::facts);
    }

    /** Drops the state for this kind of error, because it has led to a replacement, which writes its own bundle. */
    void replaced(MemoryErrorKind kind) {
        reports.remove(kind);
        suspect = null;
    }

    /** Lets the next error of each kind have a new incident. */
    void renew() {
        reports.clear();
    }

    /** The name of the incident whose error would explain a failure of this process now. */
    public Optional<String> incidentOf(UnitProcess process) {
        return suspicionOf(process).map(last -> last.report().name);
    }

    private Optional<Suspect> suspicionOf(UnitProcess process) {
        return Optional.ofNullable(suspect).filter(last -> last.process() == process);
    }

    /** Requests the diagnostics bundle if it is due. Must be called before the step that kills a hung process. */
    public void diagnose(Instant now) {
        Suspect last = suspect;
        if (last == null || last.report().hasBundle || last.report().isDiagnosing || !hasFailed(last.process())) {
            return;
        }
        UnitProcess process = last.process();
        last.report().isDiagnosing = true;
        process.delay().spareUntil(now.plus(Replacement.HUNG_ALONE));
        actions.accept(new Action.Diagnose(
                process,
                last.report().name,
                last.facts(),
                Optional.empty(),
                summary -> diagnosed(process, last.report(), summary)));
    }

    private void diagnosed(UnitProcess process, Report report, String summary) {
        process.delay().spareUntil(Instant.MIN);
        report.hasBundle = true;
        if (!summary.isEmpty()) {
            actions.accept(new Action.RecordIncident(
                    IncidentType.MEMORY_DIAGNOSED,
                    report.name,
                    "bundle " + report.name + " of pid " + process.pid() + "; " + summary));
        }
    }

    private static boolean hasFailed(UnitProcess process) {
        return process.isActive()
                ? process.phase() != Phase.READY
                : process.phase() == Phase.HUNG || process.failure().isPresent();
    }
}
