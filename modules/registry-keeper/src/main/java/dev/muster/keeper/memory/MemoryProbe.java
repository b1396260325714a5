// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import dev.muster.keeper.memory.ExceptionRing.Entry;
import dev.muster.keeper.memory.MemoryErrorTracker.Finding;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Polls one JVM for memory errors. For a healthy JVM, a poll is a single cheap command. Not thread-safe. */
final class MemoryProbe {
    private static final String RING = "VM.events log=exc";
    private static final String COUNTERS = "VM.info";
    private static final String THREADS = "Thread.print";
    private static final Pattern ELAPSED = Pattern.compile("elapsed time: (\\d+\\.\\d+) seconds");

    /** Long enough for a JVM that spends its time in garbage collection, because such a JVM is about to fail. */
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(2);

    /** The maximum time that a report waits for its class and method. */
    private static final Duration SITE_TIMEOUT = Duration.ofMillis(500);

    /** The interval for reading the counters even if the ring buffer has not changed. */
    private static final Duration COUNTERS_PERIOD = Duration.ofSeconds(10);

    /** The minimum interval between two thread dumps, for a JVM that throws many errors. */
    private static final Duration SITE_PERIOD = Duration.ofSeconds(10);

    private final AttachedJvm jvm;
    private final Optional<LogFollower> log;
    private final InstantSource clock;
    private final LongSupplier nanoClock;
    private final MemoryErrorTracker tracker;
    private Optional<Long> countersReadNanos = Optional.empty();
    private Optional<Instant> started = Optional.empty();
    private Optional<Long> siteReadNanos = Optional.empty();

    /**
     * The stack traces of the previous poll. A program may write the trace after that poll read the ring buffer and
     * before it read the log.
     */
    private List<ErrorTrace> loggedBefore = List.of();

    /** Stack traces that were read while searching for an error's location. The next poll counts them. */
    private List<ErrorTrace> readAhead = List.of();

    MemoryProbe(
            AttachedJvm jvm,
            ErrorCounts reported,
            Optional<LogFollower> log,
            InstantSource clock,
            LongSupplier nanoClock) {
        this.jvm = jvm;
        this.log = log;
        this.clock = clock;
        this.nanoClock = nanoClock;
        this.tracker = new MemoryErrorTracker(reported);
    }

    /**
     * Returns the errors since the previous poll.
     *
     * @throws AttachException if the JVM did not respond; a later poll returns the errors of this period
     */
    List<MemoryError> poll() throws IOException {
        ExceptionRing ring = ExceptionRing.parse(jvm.run(RING, COMMAND_TIMEOUT));
        List<Finding> findings = List.of();
        if (tracker.isCounterReadNeeded(ring) || isDue(countersReadNanos, COUNTERS_PERIOD)) {
            String info = jvm.run(COUNTERS, COMMAND_TIMEOUT);
            countersReadNanos = Optional.of(nanoClock.getAsLong());
            started = started(info);
            findings = tracker.update(ring, ErrorCounts.parse(info));
        }
        List<ErrorTrace> logged =
                Stream.concat(readAhead.stream(), readLog().stream()).toList();
        readAhead = List.of();
        List<MemoryError> errors = new ArrayList<>(directMemoryErrors(logged));
        for (Finding finding : findings) {
            errors.add(toMemoryError(finding, logged));
        }
        loggedBefore = logged;
        return errors;
    }

    /** The counters of all returned errors. A later probe of the same JVM can continue from them. */
    ErrorCounts reported() {
        return tracker.reported();
    }

    /** The start time of the JVM's own clock. The kernel's start time is only precise to a second. */
    private Optional<Instant> started(String info) {
        Matcher elapsed = ELAPSED.matcher(info);
        return elapsed.find()
                ? Optional.of(clock.instant().minusMillis(Math.round(Double.parseDouble(elapsed.group(1)) * 1000)))
                : Optional.empty();
    }

    private List<MemoryError> directMemoryErrors(List<ErrorTrace> logged) {
        List<ErrorTrace> direct = logged.stream()
                .filter(trace -> trace.kind() == MemoryErrorKind.DIRECT)
                .toList();
        if (direct.isEmpty()) {
            return List.of();
        }
        Instant now = clock.instant();
        Optional<ErrorSite> site = direct.get(direct.size() - 1).site();
        return List.of(new MemoryError(MemoryErrorKind.DIRECT, direct.size(), now, now, site));
    }

    private MemoryError toMemoryError(Finding finding, List<ErrorTrace> logged) {
        Instant now = clock.instant();
        Instant thrownAt = finding.newest()
                .flatMap(entry -> started.map(start -> start.plusMillis(entry.uptimeMillis())))
                .filter(time -> time.isBefore(now))
                .orElse(now);
        Optional<ErrorSite> site = loggedSite(finding.kind(), logged)
                .or(() -> loggedSite(finding.kind(), loggedBefore))
                .or(() -> finding.newest().flatMap(this::threadSite))
                .or(() -> readLogAgain(finding.kind()));
        return new MemoryError(finding.kind(), finding.count(), thrownAt, now, site);
    }

    private List<ErrorTrace> readLog() {
        return ErrorTrace.in(log.map(LogFollower::lines).orElse(List.of()));
    }

    /** Reads the log once more: a thread that ends by an error prints its stack trace slightly later. */
    private Optional<ErrorSite> readLogAgain(MemoryErrorKind kind) {
        List<ErrorTrace> more = readLog();
        readAhead = Stream.concat(readAhead.stream(), more.stream()).toList();
        return loggedSite(kind, more);
    }

    private static Optional<ErrorSite> loggedSite(MemoryErrorKind kind, List<ErrorTrace> traces) {
        return traces.stream()
                .filter(trace -> trace.kind() == kind)
                .flatMap(trace -> trace.site().stream())
                .reduce((first, last) -> last);
    }

    private Optional<ErrorSite> threadSite(Entry entry) {
        if (!isDue(siteReadNanos, SITE_PERIOD)) {
            return Optional.empty();
        }
        siteReadNanos = Optional.of(nanoClock.getAsLong());
        try {
            return ThreadDumpParser.site(jvm.run(THREADS, SITE_TIMEOUT), entry.thread());
        } catch (IOException e) {
            // The JVM may be unable to respond. The error is reported without its location.
            return Optional.empty();
        }
    }

    private boolean isDue(Optional<Long> last, Duration period) {
        return last.map(nanos -> nanoClock.getAsLong() - nanos >= period.toNanos())
                .orElse(true);
    }
}
