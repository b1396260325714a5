// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import dev.muster.support.Exit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A node from its start to its end: a process, or threads in the JVM of the test. Thread-safe. */
public interface RunningNode {
    /**
     * Starts a node that belongs to no {@link TestCluster}, as an {@link EmbeddedNode} if these are allowed. Does not wait
     * until it serves.
     *
     * @param folder the folder for the log
     * @param name a name that is unique in the folder
     * @param arguments valid command line arguments of the node
     */
    static RunningNode start(Path folder, String name, List<String> arguments) {
        return EmbeddedNode.isAllowed()
                ? EmbeddedNode.start(folder, name, arguments)
                : new ProcessNode(Release.startCurrent(folder, name, TestNode.SERVER, arguments));
    }

    /** Returns the log. It also contains the lines of earlier nodes with the same name. */
    Path log();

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
