// SPDX-License-Identifier: Apache-2.0
/**
 * How a leader sends entries and heartbeats, and what it learns from the replies.
 *
 * <h2>A leader that cannot commit</h2>
 *
 * <p>Entries and heartbeats have a connection each. While entries wait for their reply, the leader asks the follower
 * every 200 ms whether it receives bytes or works on a request ({@code AcceptedSocket}). Either is progress. After
 * three idle answers {@code AppendStallDetector} replaces the connection, and after eight the follower counts as stalled.
 *
 * <p>If the leader and the answering followers that are not stalled are no majority, {@code CommitProgress} reports
 * stalled commits.
 *
 * <p>{@code CommitProgress} also checks the outcomes of writes, because a fault can have an unknown cause. It reports
 * stalled commits if writes are pending for five election timeouts without progress, whether Ratis has refused them,
 * lost them or not applied them. Progress is a commit, an applied entry, a pending fsync, or an uncommitted entry on
 * its way to a follower that answers. After a refusal {@code GroupCommit} submits no-op commands until one is
 * committed, so a single refused write is enough to detect a lasting fault, and a transient refusal does not count as
 * one. Refusals for quota, access, validation, rate, memory or the disk reserve are regular outcomes, and do not count
 * either. An idle leader writes nothing for this check.
 *
 * <p>In both cases the leader does not step down if its followers do not reach a majority without it: in its present
 * term it can still serve reads and renewals.
 *
 * <p>Rejected: a limit on the age of the oldest uncommitted entry (slow disks and slow links would cause elections);
 * {@code TCP_USER_TIMEOUT} (the JDK lacks it, and a proxy acknowledges what it never delivers).
 */
@NullMarked
package dev.muster.server.raft.replication;

import org.jspecify.annotations.NullMarked;
