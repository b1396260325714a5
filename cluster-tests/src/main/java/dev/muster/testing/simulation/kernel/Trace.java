// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** What has happened in a run: lines for people, and a fingerprint of the order of all tasks. Not thread-safe. */
public final class Trace {
    private static final long PRIME = 0x100000001b3L;

    private record Line(long nanos, String who, String what) {
        String text() {
            return String.format(Locale.ROOT, "%10.4f %-10s %s", nanos / 1e9, who, what.replace('\n', ' '));
        }
    }

    private final boolean detailed;
    private final List<Line> lines = new ArrayList<>();
    private long fingerprint;

    /** A detailed trace also has each message of the network. */
    public Trace(boolean detailed) {
        this.detailed = detailed;
    }

    public boolean isDetailed() {
        return detailed;
    }

    void add(long nanos, String who, String what) {
        lines.add(new Line(nanos, who, what));
    }

    void step(long nanos, long task) {
        fingerprint = (fingerprint * PRIME + nanos) * PRIME + task;
    }

    /** Differs between two runs unless they ran the same tasks at the same times. */
    public long fingerprint() {
        return fingerprint;
    }

    /** One line for each entry: virtual seconds, who, what. */
    public List<String> lines() {
        return linesUntil(Long.MAX_VALUE);
    }

    /** The lines up to this time. */
    public List<String> linesUntil(long nanos) {
        return lines.stream()
                .filter(line -> line.nanos <= nanos)
                .map(Line::text)
                .toList();
    }
}
