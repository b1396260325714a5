// SPDX-License-Identifier: Apache-2.0
/**
 * How a leader sends entries and heartbeats, and what it learns from the replies.
 *
 * <h2>A leader that cannot commit</h2>
 *
 * <p>Entries and heartbeats have a connection each. While entries wait for their reply, the leader asks the follower
 * every 200 ms whether it receives bytes or works on a request ({@code AcceptedSocket}). Either is progress. After
 * three idle answers {@code EntryFlow} replaces the connection, and after eight the follower counts as stalled.
 *
 * <p>If the remaining nodes are no majority, {@code CommitProgress} reports stalled commits. The leader stays if its
 * followers do not reach a majority without it: in its present term it can still serve reads and renewals.
 *
 * <p>Rejected: a limit on the age of the oldest uncommitted entry (slow disks and slow links would cause elections);
 * {@code TCP_USER_TIMEOUT} (the JDK lacks it, and a proxy acknowledges what it never delivers).
 */
@NullMarked
package dev.muster.server.raft.replication;

import org.jspecify.annotations.NullMarked;
