// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.report;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalDouble;

/** Collects the figures of one workload, in the order of the table's columns. Not thread-safe. */
public final class Figures {
    private final Map<Figure, Double> all = new LinkedHashMap<>();
    private String profile = "";

    /** Starts with the figure by which systems are compared. */
    public static Figures of(Figure figure, double value) {
        return new Figures().and(figure, value);
    }

    /** Adds a figure. */
    public Figures and(Figure figure, double value) {
        all.put(figure, value);
        return this;
    }

    /** Adds a figure if it could be measured. */
    public Figures and(Figure figure, OptionalDouble value) {
        value.ifPresent(known -> and(figure, known));
        return this;
    }

    /** Sets the text that says where the processor time went. */
    public Figures profile(String text) {
        profile = text;
        return this;
    }

    /** Where the processor time went; empty if that was not measured. */
    public String profile() {
        return profile;
    }

    /** All figures, in the order in which they were added. */
    public Map<Figure, Double> all() {
        return Collections.unmodifiableMap(all);
    }
}
