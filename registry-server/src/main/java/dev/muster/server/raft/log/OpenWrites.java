// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.log;

/** What has become of the writes that a leader has offered to its log. A write that the leader itself refuses is never offered. */
public enum OpenWrites {
    /** The last write is committed. */
    NONE,
    /** A write waits for its outcome. */
    WAITING,
    /** The log has refused the last write that has an outcome. */
    REFUSED
}
