// SPDX-License-Identifier: Apache-2.0
/**
 * Pings and notices between the Raft ports of the members, outside the messages of Raft.
 *
 * <p>The ping for the health of a member also tests new connections. If its answer is overdue, a further ping uses only
 * an open connection, so that a leader knows which members could succeed it even if new connections fail.
 *
 * <p>Other messages are pings with a {@code PingRequestType}: requests for a {@code PeerView}, claims of the turn to stand
 * for election, complaints about a client port, and notices of congestion. Nodes of releases up to 0.5.0 refuse these
 * pings, and a refusal does not count as evidence of a fault. For a follower of such a release, the leader relies on
 * the reply timeout of 60 s for log entries. A leader of such a release never sends frequent heartbeats, so followers
 * expect them only from feature level 6 on.
 */
@NullMarked
package dev.muster.server.raft.gossip;

import org.jspecify.annotations.NullMarked;
