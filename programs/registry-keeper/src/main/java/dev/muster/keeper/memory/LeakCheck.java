// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import dev.muster.keeper.heap.ClassCounts;
import dev.muster.keeper.heap.ClassHistogram;
import dev.muster.keeper.heap.HeapSample;
import dev.muster.keeper.heap.LeakDetector;
import dev.muster.keeper.jvm.AttachedJvm;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the class histograms that the {@link LeakDetector} of one JVM asks for, and keeps the last one for the bundle.
 * The thread of the watch calls {@link #check} and {@link #limitation}; any thread may call the other methods.
 *
 * <p>Without a heap dump, the incident names the class whose instance count has grown most between two histograms, or
 * none.
 *
 * <p>A failure of the probe {@code alive} during a histogram does not count, for at most about 30 s. A failure of
 * {@code ready} does, so calls go to other instances.
 */
final class LeakCheck {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The time that a JVM is given after a histogram's pause to answer the requests that have queued up. */
    private static final long RECOVERY_MILLIS = 1_000;

    private static final int KEPT_LINES = 200;
    private static final Logger LOG = LoggerFactory.getLogger(LeakCheck.class);

    private record Histogram(long millis, String firstLines, String largest, String grownClass) {}

    private final AttachedJvm jvm;
    private final JvmHeap heap;
    private final LongSupplier millis;
    private final LeakDetector detector = new LeakDetector();
    private volatile Optional<Histogram> last = Optional.empty();
    private volatile long pausedUntil = Long.MIN_VALUE;

    LeakCheck(AttachedJvm jvm, JvmHeap heap, LongSupplier millis) {
        this.jvm = jvm;
        this.heap = heap;
        this.millis = millis;
    }

    /**
     * Processes the newest sample, taking a histogram if needed, and returns the leak if there is one. May block for
     * seconds.
     */
    Optional<LeakDetector.Leak> check(HeapSample sample) {
        if (detector.needsHistogram(sample)) {
            measure(sample);
        }
        return detector.leak();
    }

    /** Why a leak in this heap is detected late or not at all; otherwise empty. */
    String limitation(HeapSample sample) {
        return detector.limitation(sample);
    }

    /** Whether a histogram stops the JVM now, or has just done so. */
    boolean pausesJvm() {
        return millis.getAsLong() < pausedUntil;
    }

    /** The largest classes in the last histogram, with its age. */
    Optional<String> largestClasses() {
        return last.map(histogram -> histogram.largest() + " (" + age(histogram) + ")");
    }

    /** The class that has grown most between the last two histograms; empty if there is none. */
    String grownClass() {
        return last.map(Histogram::grownClass).orElse("");
    }

    /** The files for a bundle by their names. */
    Map<String, String> files() {
        return last.map(histogram ->
                        Map.of("earlier-class-histogram.txt", age(histogram) + "\n" + histogram.firstLines()))
                .orElse(Map.of());
    }

    private String age(Histogram histogram) {
        return "measured " + (millis.getAsLong() - histogram.millis()) / 1000 + " s earlier";
    }

    private void measure(HeapSample before) {
        long start = millis.getAsLong();
        pausedUntil = start + TIMEOUT.toMillis();
        String output = requestHistogram();
        long end = millis.getAsLong();
        pausedUntil = end + RECOVERY_MILLIS;
        heap.sample();
        Optional<ClassHistogram> histogram = ClassHistogram.parse(output);
        LOG.info(
                "measured the live data of process {} in {} ms: {}",
                jvm.process().pid(),
                end - start,
                histogram.map(ClassHistogram::toString).orElse("no answer"));
        detector.measured(histogram, heap.latest().orElse(before), end - start);
        if (histogram.isPresent()) {
            String firstLines = output.lines().limit(KEPT_LINES).collect(Collectors.joining("\n", "", "\n"));
            String grownClass = last.flatMap(earlier ->
                            new ClassCounts(firstLines).grownMostSince(new ClassCounts(earlier.firstLines())))
                    .orElse("");
            last = Optional.of(new Histogram(end, firstLines, histogram.get().largest(), grownClass));
        }
    }

    private String requestHistogram() {
        try {
            return jvm.run(ClassHistogram.COMMAND, TIMEOUT);
        } catch (IOException e) {
            return "";
        }
    }
}
