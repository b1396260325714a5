// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import dev.muster.keeper.heap.LeakDetector;
import dev.muster.keeper.process.ProcessId;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Merges the memory errors that the log, the JVM's answers to diagnostic commands and the heap samples show, so that
 * each error is reported once. Has no I/O, so no method blocks. Thread-safe.
 */
final class ErrorLedger {
    /** For this time after a report, a logged error of the same kind is treated as a duplicate of it. */
    private static final long ECHO_MILLIS = 10_000;

    /**
     * An answer within this time does not refute a fatal log line, because a JVM may still answer after announcing its
     * exit.
     */
    private static final long FATAL_MILLIS = 3_000;

    private static final long REPEAT_MILLIS = 30_000;
    private static final long MAX_AGE_MILLIS = 60_000;
    private static final int MAX_LOGGED = 64;

    private final InstantSource clock;
    private final LongSupplier millis;
    private final Deque<LoggedError> logged = new ArrayDeque<>();
    /** Errors that the JVM has confirmed, and that wait for their stack trace. */
    private final Map<MemoryErrorKind, Instant> confirmed = new EnumMap<>(MemoryErrorKind.class);

    private final Map<MemoryErrorKind, Long> uncounted = new EnumMap<>(MemoryErrorKind.class);
    private final Map<MemoryErrorKind, Long> reportedAt = new EnumMap<>(MemoryErrorKind.class);
    private final Map<MemoryErrorKind, MemoryError> errors = new EnumMap<>(MemoryErrorKind.class);
    private long nextWarning = Long.MIN_VALUE;
    private boolean wasInDoubt;
    private @Nullable ProcessId jvm;
    private ErrorCounts counts;
    private LogPosition position;
    private ReportedErrorPosition mark;

    ErrorLedger(ReportedErrorPosition mark, InstantSource clock, LongSupplier millis) {
        this.clock = clock;
        this.millis = millis;
        this.mark = mark;
        this.jvm = mark.jvm();
        this.counts = mark.counts();
        this.position = mark.log();
        uncounted.putAll(mark.uncounted());
    }

    /**
     * Starts tracking this JVM, and returns the counts of its errors that have already been reported. The counts are
     * reset if another JVM was tracked before.
     */
    synchronized ErrorCounts begin(ProcessId process) {
        if (jvm != null && !jvm.equals(process)) {
            counts = ErrorCounts.NONE;
            uncounted.clear();
            reportedAt.clear();
        }
        logged.clear();
        jvm = process;
        return counts;
    }

    /** Records the errors that were found in the log, which has been read up to {@code end}. */
    synchronized void logged(List<ErrorTrace> traces, OptionalLong fullCollections, LogPosition end) {
        long now = millis.getAsLong();
        position = end;
        logged.removeIf(error -> now - error.millis() > MAX_AGE_MILLIS);
        for (ErrorTrace trace : traces.subList(Math.max(0, traces.size() - MAX_LOGGED), traces.size())) {
            LoggedError error = new LoggedError(trace, now, fullCollections);
            logged.add(error);
            if (logged.size() > MAX_LOGGED) {
                logged.removeFirst();
            }
            if (isEcho(error)) {
                advanceMark();
            }
        }
    }

    /**
     * Records an answer of the JVM. It confirms or refutes the errors that were logged before the request at
     * {@code askedMillis}.
     */
    synchronized void answered(MemoryProbe.Answer answer, long askedMillis) {
        for (MemoryProbe.Thrown thrown : answer.errors()) {
            if (thrown.count() > uncounted.getOrDefault(thrown.kind(), 0L)) {
                confirmed.put(thrown.kind(), thrown.at());
                uncounted.put(thrown.kind(), thrown.count());
            }
        }
        if (answer.counts().isEmpty()) {
            return;
        }
        boolean changed = !counts.equals(answer.counts().get()) || !uncounted.isEmpty();
        counts = answer.counts().get();
        uncounted.clear();
        logged.removeIf(error -> !confirmed.containsKey(error.trace().kind())
                && !error.provesDirectError()
                && error.millis() + (error.trace().form() == ErrorTrace.Form.FATAL ? FATAL_MILLIS : 0) <= askedMillis);
        if (changed) {
            advanceMark();
        }
    }

    /** Whether a confirmed error of this kind has no frame of the application yet. */
    synchronized boolean lacksSite(MemoryErrorKind kind) {
        return confirmed.containsKey(kind) && traces(kind).noneMatch(ErrorTrace::namesApplication);
    }

    /** Reports the confirmed errors. {@code otherSites} has locations from other sources than the log. */
    synchronized void reportConfirmed(Map<MemoryErrorKind, ErrorSite> otherSites, Supplier<String> course) {
        if (confirmed.isEmpty()) {
            return;
        }
        confirmed.forEach((kind, at) ->
                report(kind, at, Optional.ofNullable(otherSites.get(kind)), evidence("thrown by the JVM", course)));
        confirmed.clear();
        advanceMark();
    }

    /** Reports the errors in the log that satisfy a rule. */
    synchronized void reportLogged(Predicate<LoggedError> rule, String source, Supplier<String> course) {
        if (logged.isEmpty()) {
            return;
        }
        Map<MemoryErrorKind, Long> found = logged.stream()
                .filter(error -> !isEcho(error) && rule.test(error))
                .collect(Collectors.groupingBy(error -> error.trace().kind(), Collectors.counting()));
        found.forEach((kind, count) -> {
            if (kind != MemoryErrorKind.DIRECT) {
                uncounted.merge(kind, count, Long::sum);
            }
            report(kind, clock.instant(), Optional.empty(), evidence(source, course));
            advanceMark();
        });
    }

    /** Reports excessive GC overhead as a heap error, unless a heap error has been reported recently. */
    synchronized void reportOverhead(String overhead, Supplier<String> course) {
        if (!wasReportedSince(MemoryErrorKind.HEAP, millis.getAsLong() - REPEAT_MILLIS)) {
            report(MemoryErrorKind.HEAP, clock.instant(), Optional.empty(), evidence(overhead, course));
            advanceMark();
        }
    }

    /** Reports a heap that is nearly full, unless the same or an error of the heap has been reported recently. */
    synchronized void reportLeak(LeakDetector.Leak leak, Supplier<String> course) {
        long now = millis.getAsLong();
        boolean isNews = now >= nextWarning || (wasInDoubt && !leak.mayLevelOff());
        if (isNews && !wasReportedSince(MemoryErrorKind.HEAP, now - REPEAT_MILLIS)) {
            nextWarning = now + REPEAT_MILLIS;
            wasInDoubt = leak.mayLevelOff();
            errors.putIfAbsent(
                    MemoryErrorKind.HEAP,
                    MemoryError.leak(leak.mayLevelOff(), clock.instant())
                            .withEvidence(evidence(leak.evidence(), course)));
        }
    }

    synchronized boolean hasErrors() {
        return !errors.isEmpty();
    }

    /** Returns and clears the reported errors. */
    synchronized MemoryWatchResult take(Supplier<JvmFacts> facts, boolean sizesRefused) {
        List<MemoryError> taken = errors.isEmpty() ? List.of() : List.copyOf(errors.values());
        errors.clear();
        return new MemoryWatchResult(facts.get(), taken, mark, sizesRefused);
    }

    private void report(MemoryErrorKind kind, Instant thrownAt, Optional<ErrorSite> otherSite, String evidence) {
        Optional<ErrorSite> site = Stream.concat(ErrorTrace.bestSite(traces(kind)).stream(), otherSite.stream())
                .min(Comparator.comparing(ErrorSite::source));
        errors.merge(
                kind,
                new MemoryError(kind, false, false, thrownAt, clock.instant(), site, evidence, MemoryError.Trend.NONE),
                (first, next) -> first.site().isPresent() ? first : next);
        reportedAt.put(kind, millis.getAsLong());
        logged.removeIf(error -> error.trace().kind() == kind);
    }

    /**
     * Advances the {@link ReportedErrorPosition}, from which the next keeper resumes, unless confirmed errors are still unreported.
     * The mark must never cover an error that {@link #take} would not return yet, because that error would be lost.
     */
    private void advanceMark() {
        if (confirmed.isEmpty()) {
            mark = new ReportedErrorPosition(counts, jvm, Map.copyOf(uncounted), position);
        }
    }

    private boolean isEcho(LoggedError error) {
        MemoryErrorKind kind = error.trace().kind();
        return kind != MemoryErrorKind.DIRECT && wasReportedSince(kind, error.millis() - ECHO_MILLIS);
    }

    private boolean wasReportedSince(MemoryErrorKind kind, long since) {
        return reportedAt.getOrDefault(kind, Long.MIN_VALUE) > since;
    }

    private Stream<ErrorTrace> traces(MemoryErrorKind kind) {
        return logged.stream().map(LoggedError::trace).filter(trace -> trace.kind() == kind);
    }

    private static String evidence(String source, Supplier<String> course) {
        String heap = course.get();
        return heap.isEmpty() ? source : source + "; " + heap;
    }
}
