// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.task;

/**
 * Ends the process immediately when the node cannot continue without violating a guarantee. Thread-safe. Returns only
 * in tests.
 */
@FunctionalInterface
public interface Fatal {
    /** The reason for the end. It determines the exit code. */
    enum Cause {
        /** The log or a vote could not be written or read. */
        LOG_IO,
        /** An exception that must not occur, which is a defect. */
        DEFECT,
        /** The data on the disk is damaged, or acknowledged data is missing. */
        DATA_UNUSABLE,
        /** The cluster has removed or replaced this member, or a standby site has replaced the cluster. */
        REPLACED,
        /** The state or the committed log of this node differs from that of the majority. */
        STATE_DIFFERS,
        /** The cluster has a higher feature level than this version supports. */
        FEATURE_LEVEL
    }

    /** Prints the message for the operator and ends the process. */
    void end(Cause cause, String message, Throwable failure);
}
