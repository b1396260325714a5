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
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Follows the memory errors that lead to no replacement. The errors of one process share an incident while their kind
 * and the reason stay, and so do all retries of a unit that was given up. An incident has at most one bundle. A heap
 * dump pauses the JVM, so the bundle waits until the JVM gets no calls. No I/O; not thread-safe.
 */
final class RefusedErrors {
    private static final class Report {
        final long start;
        final MemoryGrowth.Reason reason;
        final String name;
        boolean hasBundle;

        Report(long start, MemoryGrowth.Reason reason, String name) {
            this.start = start;
            this.reason = reason;
            this.name = name;
        }
    }

    /** The last process that has run out of memory. A failure up to the given time is a consequence. */
    private record Suspect(UnitProcess process, MemoryError error, Report report, Instant until) {}

    private final BooleanSupplier hasGivenUp;
    private final Consumer<Action> actions;
    private final Map<MemoryErrorKind, Report> reports = new EnumMap<>(MemoryErrorKind.class);
    private @Nullable Suspect suspect;

    RefusedErrors(BooleanSupplier hasGivenUp, Consumer<Action> actions) {
        this.hasGivenUp = hasGivenUp;
        this.actions = actions;
    }

    /** Notes an error. {@code names} supplies the name if it needs a new incident. */
    void add(
            UnitProcess process, MemoryError error, MemoryGrowth.Refused refusal, Supplier<String> names, Instant now) {
        Report report = reports.get(error.kind());
        if (report == null
                || report.reason != refusal.reason()
                || (report.start != process.start() && !hasGivenUp.getAsBoolean())) {
            report = new Report(process.start(), refusal.reason(), names.get());
            reports.put(error.kind(), report);
            actions.accept(new Action.RecordIncident(
                    IncidentType.MEMORY_ERROR_WITHOUT_RESTART,
                    report.name,
                    refusal.reason() + ": " + refusal.text() + "; " + error.describe() + " (pid " + process.pid() + ")"
                            + error.evidenceClause()));
        }
        if (error.isExhaustion()) {
            suspect = new Suspect(process, mostTelling(process, error), report, now.plus(PendingError.AFTERMATH));
        }
    }

    /** A JVM with a full heap repeats its error, but can seldom print the place again. */
    private MemoryError mostTelling(UnitProcess process, MemoryError next) {
        return Optional.ofNullable(suspect)
                .filter(last -> last.process() == process)
                .map(Suspect::error)
                .filter(first -> first.kind() == next.kind()
                        && (first.site().isPresent() || next.site().isEmpty()))
                .orElse(next);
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

    /** The error with which the present phase of a process has begun, or that has followed. */
    Optional<MemoryError> causeOfPhase(UnitProcess process) {
        return Optional.ofNullable(suspect)
                .filter(last -> last.process() == process && !process.since().isAfter(last.until()))
                .map(Suspect::error);
    }

    /** Orders the bundle if it is due. Has to precede the step that kills a hung process. */
    void diagnose(Instant now) {
        Suspect last = suspect;
        if (last == null || last.report().hasBundle || now.isAfter(last.until()) || !hasFailed(last.process())) {
            return;
        }
        UnitProcess process = last.process();
        last.report().hasBundle = true;
        process.spareUntil(now.plus(Replacement.HUNG_ALONE));
        actions.accept(new Action.Diagnose(
                process,
                last.report().name,
                last.error().facts(),
                Optional.empty(),
                summary -> process.spareUntil(Instant.MIN)));
    }

    private static boolean hasFailed(UnitProcess process) {
        return process.isActive()
                ? process.phase() != Phase.READY
                : process.failure().isPresent();
    }
}
