// SPDX-License-Identifier: Apache-2.0
/**
 * Pings and notices between the Raft ports of the members, outside the messages of Raft.
 *
 * <p>The ping for the health of a member also tests new connections. If its answer is overdue, a further ping uses only
 * an open connection, so that a leader knows which members could succeed it even if new connections fail.
 *
 * <p>Other messages are pings with a {@code PingRequestType}: requests for a {@code PeerView}, claims of the turn to stand
 * for election, complaints about a client port, and notices of congestion. A node refuses a type that it
 * does not know, and a refusal does not count as evidence of a fault.
 */
@NullMarked
package dev.muster.server.raft.gossip;

import org.jspecify.annotations.NullMarked;
