// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.heap;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;

/** The number of objects of each class in the first lines of a histogram. Immutable. */
public final class ClassCounts {
    /**
     * A class can be reported as growing only if its growth is at least that of the fastest-growing class divided by
     * this number. Naming a class that grows more slowly would mislead.
     */
    private static final int MAX_LAG = 10;

    private static final int MIN_GROWTH = 100;
    private static final int MAX_NAME_CHARS = 160;

    private final Map<String, Long> objects = new HashMap<>();
    private final Set<String> ofJdk = new HashSet<>();

    public ClassCounts(String histogram) {
        histogram.lines().forEach(line -> {
            Matcher row = ClassHistogram.ROW.matcher(line);
            if (row.lookingAt()
                    && !ClassHistogram.isFiller(line)
                    && row.group(4).length() <= MAX_NAME_CHARS) {
                String name = ClassHistogram.name(row);
                objects.merge(name, Long.parseLong(row.group(1)), Long::sum);
                if (line.contains(" (java.") || line.contains(" (jdk.")) {
                    ofJdk.add(name);
                }
            }
        });
    }

    /**
     * The class whose instance count has grown most, preferably one outside the JDK; empty if none has grown enough. A
     * class that is in only one of the two histograms is ignored, because its other count is unknown.
     */
    public Optional<String> grownMostSince(ClassCounts earlier) {
        Map<String, Long> growth = new HashMap<>();
        objects.forEach((name, count) -> growth.put(name, count - earlier.objects.getOrDefault(name, count)));
        long most = growth.values().stream().reduce(0L, Math::max);
        return growth.entrySet().stream()
                .filter(each -> each.getValue() >= Math.max(MIN_GROWTH, most / MAX_LAG))
                .max(Comparator.comparing((Map.Entry<String, Long> each) -> !ofJdk.contains(each.getKey()))
                        .thenComparing(Map.Entry::getValue)
                        .thenComparing(Map.Entry::getKey))
                .map(Map.Entry::getKey);
    }
}
