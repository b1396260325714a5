// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import java.time.Duration;

/** A node from its start to its end: a process, or threads in the JVM of the test. Thread-safe. */
interface RunningNode {
    /** Returns whether the node has not ended. */
    boolean isAlive();

    /** Ends the node without a notice to its peers and clients, and waits for the end. */
    Exit kill();

    /** Stops the node gracefully and waits for the end. */
    Exit stop();

    /** Waits until the node ends by itself. After the timeout, kills the node and fails. */
    Exit awaitExit(Duration timeout);

    /** Writes the stacks of the threads to the log. Helps to analyse a failed test. */
    void printThreads();
}
