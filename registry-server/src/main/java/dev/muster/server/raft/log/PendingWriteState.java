// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.log;

/** The state of the writes that a leader has submitted to its log. Writes that the leader itself rejects are never submitted. */
public enum PendingWriteState {
    /** The last write is committed. */
    NONE,
    /** A write waits for its outcome. */
    WAITING,
    /** The most recently completed write was refused by the log. */
    REFUSED
}
