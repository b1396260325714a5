// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.heap;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The history of a heap: all recent samples, and older ones at growing intervals. Not thread-safe. */
public final class HeapHistory {
    private static final int MAX_SAMPLES = 240;
    private static final long RECENT_MILLIS = 30_000;
    private static final List<Long> SUMMARY_MILLIS = List.of(3_600_000L, 600_000L, 60_000L, 10_000L, 0L);

    private final Deque<HeapSample> recent = new ArrayDeque<>();
    private List<HeapSample> older = new ArrayList<>();
    private long distanceMillis = 2_000;

    /** Adds the newest sample. */
    public void add(HeapSample sample) {
        recent.add(sample);
        if (recent.size() <= MAX_SAMPLES) {
            return;
        }
        HeapSample oldest = recent.removeFirst();
        if (older.isEmpty() || oldest.millis() - older.get(older.size() - 1).millis() >= distanceMillis) {
            older.add(oldest);
        }
        if (older.size() == MAX_SAMPLES) {
            older = new ArrayList<>(IntStream.range(0, MAX_SAMPLES / 2)
                    .mapToObj(i -> older.get(2 * i))
                    .toList());
            distanceMillis *= 2;
        }
    }

    /**
     * The number of full collections in the last 30 s, or since the JVM's start if the history is shorter. Empty
     * without samples, and for ZGC and Shenandoah.
     */
    public OptionalLong recentFullCollections() {
        HeapSample last = recent.peekLast();
        if (last == null || last.collector() == HeapSample.Collector.CONCURRENT) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(last.fullCollections()
                - at(last.millis() - RECENT_MILLIS)
                        .map(HeapSample::fullCollections)
                        .orElse(0L));
    }

    /**
     * A short text such as {@code heap of 128 MB after collections: 40% (60 s ago), 81% (now)}; empty without samples.
     */
    public String summary() {
        HeapSample last = recent.peekLast();
        if (last == null) {
            return "";
        }
        HeapSample first = samples().findFirst().orElse(last);
        return SUMMARY_MILLIS.stream()
                .map(age -> at(last.millis() - age).orElse(first))
                .distinct()
                .filter(sample -> sample.equals(last) || last.millis() - sample.millis() >= 1000)
                .map(sample -> Math.round(100 * sample.level()) + "% "
                        + (sample.equals(last) ? "(now)" : "(" + (last.millis() - sample.millis()) / 1000 + " s ago)"))
                .collect(Collectors.joining(", ", "heap of " + (last.max() >> 20) + " MB after collections: ", ""));
    }

    /**
     * The heap usage over time as {@code SECONDS_BEFORE_THE_LAST:PERCENT} pairs for a chart; see {@link ChartPoints}.
     */
    public String points() {
        return ChartPoints.of(samples().toList(), HeapSample::millis, HeapSample::level);
    }

    /**
     * All samples as CSV. {@code now} and {@code nowMillis} are the same moment on the wall clock and on the monotonic
     * clock of the samples.
     */
    public String table(Instant now, long nowMillis) {
        return samples()
                .map(sample -> now.minusMillis(nowMillis - sample.millis()).truncatedTo(ChronoUnit.MILLIS) + ","
                        + sample.retained() + "," + sample.max() + "," + sample.fullCollections() + ","
                        + sample.pauseMillis() + "\n")
                .collect(Collectors.joining("", "time,retained_bytes,max_bytes,full_collections,pause_millis\n", ""));
    }

    private Optional<HeapSample> at(long millis) {
        return samples().filter(sample -> sample.millis() <= millis).reduce((earlier, later) -> later);
    }

    private Stream<HeapSample> samples() {
        return Stream.concat(older.stream(), recent.stream());
    }
}
