// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import dev.muster.keeper.jvm.AttachedJvm;
import dev.muster.keeper.memory.ExceptionRing.Entry;
import dev.muster.keeper.memory.MemoryErrorTracker.Finding;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Polls one JVM for memory errors. For a healthy JVM, a poll is a single cheap command. Not thread-safe. */
final class MemoryProbe {
    private static final String RING = "VM.events log=exc";
    private static final String COUNTERS = "VM.info";
    private static final String THREADS = "Thread.print";
    private static final Pattern ELAPSED = Pattern.compile("elapsed time: (\\d+\\.\\d+) seconds");

    /**
     * The timeout of a diagnostic command. It is long enough for a JVM that spends most of its time in garbage
     * collection, because such a JVM is about to have a memory error.
     */
    static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(2);

    /**
     * The timeout of the thread dump that finds the class and method of an error. The report of the error waits for
     * that dump.
     */
    private static final Duration SITE_TIMEOUT = Duration.ofMillis(500);

    /** The interval for reading the counters even if the ring buffer has not changed. */
    private static final Duration COUNTERS_PERIOD = Duration.ofSeconds(10);

    /** The minimum interval between two thread dumps, for a JVM that throws many errors. */
    private static final Duration SITE_PERIOD = Duration.ofSeconds(10);

    /**
     * New errors of one kind.
     *
     * @param at the time of the last one
     * @param thread the address of its thread, if known
     */
    record Thrown(MemoryErrorKind kind, long count, Instant at, Optional<String> thread) {}

    /**
     * The errors since the last answer that had counters.
     *
     * @param counts the counters including these errors; empty if the JVM gave only its ring buffer
     */
    record Answer(List<Thrown> errors, Optional<ErrorCounts> counts) {}

    private final AttachedJvm jvm;

    private final InstantSource clock;
    private final LongSupplier nanoClock;
    private final MemoryErrorTracker tracker;
    private Optional<Long> countersReadNanos = Optional.empty();
    private Optional<Instant> started = Optional.empty();
    private Optional<Long> siteReadNanos = Optional.empty();

    MemoryProbe(AttachedJvm jvm, ErrorCounts reported, InstantSource clock, LongSupplier nanoClock) {

        this.jvm = jvm;

        this.clock = clock;
        this.nanoClock = nanoClock;
        this.tracker = new MemoryErrorTracker(reported);
    }

    /**
     * Returns the errors since the previous poll.
     *
     * @throws AttachException if the JVM did not respond; a later poll returns the errors of this period
     */
    Answer poll() throws IOException {
        ExceptionRing ring = readRing();
        if (!tracker.isCounterReadNeeded(ring) && !isDue(countersReadNanos, COUNTERS_PERIOD)) {
            return new Answer(List.of(), Optional.of(tracker.reported()));
        }
        String info;
        try {
            info = jvm.run(COUNTERS, COMMAND_TIMEOUT);
        } catch (IOException e) {
            // Fall back to the ring buffer, which unlike the counters does not wait for collections. Not before the
            // first read of the counters, because until then it may contain errors that were already reported.
            List<Finding> findings = tracker.preview(ring);
            if (findings.isEmpty() || countersReadNanos.isEmpty()) {
                throw e;
            }
            return new Answer(findings.stream().map(this::thrown).toList(), Optional.empty());
        }
        countersReadNanos = Optional.of(nanoClock.getAsLong());
        started = started(info);
        ErrorCounts counts = ErrorCounts.parse(info);
        List<Finding> findings = tracker.update(completed(ring, counts), counts);
        return new Answer(findings.stream().map(this::thrown).toList(), Optional.of(tracker.reported()));
    }

    private ExceptionRing readRing() throws IOException {
        return ExceptionRing.parse(jvm.run(RING, COMMAND_TIMEOUT));
    }

    /**
     * Adds the errors that were thrown between the reads of ring buffer and counters. They would otherwise be taken for
     * heap errors.
     */
    private ExceptionRing completed(ExceptionRing ring, ErrorCounts counts) {
        long missing = tracker.missingEntries(ring, counts);
        try {
            return missing == 0 ? ring : ring.extendedBy(readRing(), missing);
        } catch (IOException e) {
            // The JVM may never answer again, so the counters alone decide.
            return ring;
        }
    }

    /**
     * Derives the JVM's start time from the uptime in the output of {@code VM.info}. The kernel's process start time is
     * not used, because it is only precise to a second.
     */
    private Optional<Instant> started(String info) {
        Matcher elapsed = ELAPSED.matcher(info);
        return elapsed.find()
                ? Optional.of(clock.instant().minusMillis(Math.round(Double.parseDouble(elapsed.group(1)) * 1000)))
                : Optional.empty();
    }

    private Thrown thrown(Finding finding) {
        Instant now = clock.instant();
        Instant thrownAt = finding.newest()
                .flatMap(entry -> started.map(start -> start.plusMillis(entry.uptimeMillis())))
                .filter(time -> time.isBefore(now))
                .orElse(now);
        return new Thrown(
                finding.kind(), finding.count(), thrownAt, finding.newest().map(Entry::thread));
    }

    /** The topmost application frame of a thread, from a new thread dump. Empty if the last dump is too recent. */
    Optional<ErrorSite> threadSite(String thread) {
        if (!isDue(siteReadNanos, SITE_PERIOD)) {
            return Optional.empty();
        }
        siteReadNanos = Optional.of(nanoClock.getAsLong());
        try {
            return ThreadDumpParser.site(jvm.run(THREADS, SITE_TIMEOUT), thread);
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
