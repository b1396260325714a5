// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.hosts.wire.BoundedLineReader;

/** Receives the lines of an answer. Thread-safe. */
public interface Reply {
    /** Adds a line of the result. */
    void output(String line);

    /** Adds a line of a message for the operator. */
    void error(String line);

    /**
     * Adds a fact for the planner, as one line. A fact that is too long for a line is reported as a problem instead,
     * because the line would be split and its rest would count as another fact.
     */
    default void fact(String key, Object value) {
        String line = key + " " + value.toString().replaceAll("[\\p{Cntrl}&&[^\\t]]", " ");
        output(
                BoundedLineReader.fits(line)
                        ? line
                        : "problem its files have an overlong value for \"" + key + "\" (expected: less than 64 KiB)");
    }

    /** Returns a reply that passes on only the messages. */
    default Reply withoutOutput() {
        return new Reply() {
            @Override
            public void output(String line) {}

            @Override
            public void error(String line) {
                Reply.this.error(line);
            }
        };
    }
}
