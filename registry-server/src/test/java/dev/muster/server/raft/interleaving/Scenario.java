// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.interleaving;

/**
 * The operations and the rules for one new node.
 *
 * @param <O> the operations
 */
interface Scenario<O> {
    /** Starts the operation, and does not wait for it. */
    void start(O operation) throws Exception;

    /** Checks the rules that also hold while a thread is held. The files are then as a kill would leave them. */
    default void checkMeanwhile() throws Exception {}

    /** Checks what has to happen although the disk does not write the log. */
    default void checkWhileDiskHangs() throws Exception {}

    /** Checks all rules, after both operations have ended. */
    void checkAtEnd() throws Exception;
}
