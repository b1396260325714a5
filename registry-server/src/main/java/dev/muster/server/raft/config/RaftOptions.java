// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.config;

import dev.muster.server.raft.transport.PeerSecurity;
import java.time.Duration;

/**
 * The settings of the replication. Immutable.
 *
 * @param electionTimeoutMin a follower without contact with a leader starts an election after a random time between
 *     this value and {@code electionTimeoutMax}
 * @param electionTimeoutMax the maximum election timeout; a leader steps down after this time without a quorum
 * @param snapshotEntries a snapshot is due after this number of log entries; see {@code SnapshotTrigger} for large
 *     states
 * @param snapshotBytes a snapshot is due after log entries of this size; earlier after a small snapshot
 * @param snapshotInterval a snapshot is due after this time if the state has changed
 * @param logKeepBytes the size of the log that is kept below the older snapshot, for followers that were away for a
 *     short time
 * @param logSegmentBytes the size of a log segment, which is the unit of purging
 * @param security protects the connections between nodes
 */
public record RaftOptions(
        Duration electionTimeoutMin,
        Duration electionTimeoutMax,
        long snapshotEntries,
        long snapshotBytes,
        Duration snapshotInterval,
        long logKeepBytes,
        long logSegmentBytes,
        PeerSecurity security) {}
