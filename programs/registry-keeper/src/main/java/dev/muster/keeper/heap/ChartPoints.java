// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.heap;

import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Reduces a series of measurements to the few points that fit into an event, for a chart. Stateless. */
public final class ChartPoints {
    private static final int INTERVALS = 23;

    private ChartPoints() {}

    /**
     * Returns {@code SECONDS_BEFORE_THE_LAST:PERCENT} for evenly spaced times, separated by commas.
     *
     * @param samples the measurements, oldest first
     * @param level returns the value of a sample as a fraction, where 1 is 100%
     */
    public static <T> String of(List<T> samples, ToLongFunction<T> millis, ToDoubleFunction<T> level) {
        if (samples.isEmpty()) {
            return "";
        }
        long first = millis.applyAsLong(samples.get(0));
        long last = millis.applyAsLong(samples.get(samples.size() - 1));
        return IntStream.rangeClosed(0, INTERVALS)
                .mapToObj(i -> samples.stream()
                        .filter(sample -> millis.applyAsLong(sample) >= first + (last - first) * i / INTERVALS)
                        .findFirst()
                        .orElseThrow())
                .map(sample -> (last - millis.applyAsLong(sample)) / 1_000 + ":"
                        + Math.round(100 * level.applyAsDouble(sample)))
                .distinct()
                .collect(Collectors.joining(","));
    }
}
