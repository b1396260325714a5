// SPDX-License-Identifier: Apache-2.0
/**
 * Pings and notices between the Raft ports of the members, outside the messages of Raft.
 *
 * <p>The ping for the health of a member also tests new connections. If its answer is overdue, a further ping uses only
 * an open connection, so that a leader knows its successors although new connections fail.
 *
 * <p>Views of peers, turns in an election, complaints and notices of congestion are pings with a {@code PingTopic}.
 * Nodes up to 0.5.0 refuse these, and a refusal is no evidence. Entries for such a follower have a reply timeout of
 * 60 s. Such a leader never sends frequent heartbeats, so followers expect them only from feature level 6 on.
 */
@NullMarked
package dev.muster.server.raft.gossip;

import org.jspecify.annotations.NullMarked;
