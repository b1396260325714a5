// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.ssh;

/** Receives the lines of a call while it runs, on any thread. */
public interface Listener {
    Listener NONE = new Listener() {};

    /** Returns whether the answer has to keep the line. */
    default boolean output(String line) {
        return true;
    }

    /** Whether the output has no limit, as that of a log. Such a listener must keep no line. */
    default boolean isUnbounded() {
        return false;
    }

    default void error(String line) {}
}
