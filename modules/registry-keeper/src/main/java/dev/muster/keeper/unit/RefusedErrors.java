// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.keeper.memory.MemoryError;
import dev.muster.keeper.memory.MemoryErrorKind;
import dev.muster.keeper.memory.MemoryGrowth;
import dev.muster.reserved.IncidentType;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports the memory errors that lead to no replacement. Errors of one kind share an incident while the reason stays,
 * and that has at most one bundle, so a unit that keeps failing neither fills the archive nor delays each restart. A
 * heap dump pauses the JVM, so the bundle waits until the JVM gets no calls. No I/O; not thread-safe.
 */
final class RefusedErrors {
    private static final class Report {
        final MemoryGrowth.Reason reason;
        final String name;
        boolean hasBundle;

        Report(MemoryGrowth.Reason reason, String name) {
            this.reason = reason;
            this.name = name;
        }
    }

    /** A process that may soon fail by its error. */
    private record Suspect(UnitProcess process, MemoryError error, Report report, Instant until) {}

    private final Consumer<Action> actions;
    private final Map<MemoryErrorKind, Report> reports = new EnumMap<>(MemoryErrorKind.class);
    private @Nullable Suspect suspect;

    RefusedErrors(Consumer<Action> actions) {
        this.actions = actions;
    }

    /** Notes an error. {@code names} supplies the name if it needs a new incident. */
    void add(
            UnitProcess process, MemoryError error, MemoryGrowth.Refused refusal, Supplier<String> names, Instant now) {
        Report report = reports.get(error.kind());
        if (report == null || report.reason != refusal.reason()) {
            report = new Report(refusal.reason(), names.get());
            reports.put(error.kind(), report);
            actions.accept(new Action.RecordIncident(
                    IncidentType.MEMORY_ERROR_WITHOUT_RESTART,
                    report.name,
                    refusal.reason() + ": " + refusal.text() + "; " + error.describe() + " (pid " + process.pid() + ")"
                            + error.evidenceClause()));
        }
        if (error.isExhaustion() && !report.hasBundle) {
            suspect = new Suspect(process, error, report, now.plus(PendingError.AFTERMATH));
        }
    }

    /** An error of this kind has led to a replacement, which writes its own bundle. */
    void replaced(MemoryErrorKind kind) {
        reports.remove(kind);
        suspect = null;
    }

    /** Lets the next error of each kind have a new incident. */
    void renew() {
        reports.clear();
    }

    /** Orders the bundle if it is due. Has to precede the step that kills a hung process. */
    void tick(Instant now) {
        Suspect due = suspect;
        if (due == null || now.isAfter(due.until()) || isStopped(due.process())) {
            suspect = null;
        } else if (due.process().phase() != Phase.READY) {
            suspect = null;
            due.report().hasBundle = true;
            UnitProcess process = due.process();
            process.spareUntil(now.plus(Replacement.HUNG_ALONE));
            actions.accept(new Action.Diagnose(
                    process,
                    due.report().name,
                    due.error().facts(),
                    Optional.empty(),
                    summary -> process.spareUntil(Instant.MIN)));
        }
    }

    private static boolean isStopped(UnitProcess process) {
        return !process.isActive() && process.failure().isEmpty();
    }
}
