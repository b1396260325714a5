// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.ssh;

/** Receives the lines of a call while it runs, on any thread. */
public interface Listener {
    Listener NONE = new Listener() {};

    /** Receives a line of the output. Returns whether the line should also be stored in the {@link Answer}. */
    default boolean output(String line) {
        return true;
    }

    /**
     * Whether the output may have any size, like that of a log. If so, {@link #output} must return false for each line.
     */
    default boolean isUnbounded() {
        return false;
    }

    default void error(String line) {}
}
