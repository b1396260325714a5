// SPDX-License-Identifier: Apache-2.0
/**
 * Decides whether a leader steps down, to whom, and how often. Detectors in other packages report
 * {@link dev.muster.server.leadership.Evidence} to the {@link dev.muster.server.leadership.LeadershipController}, which
 * carries out the decisions of the pure {@link dev.muster.server.leadership.LeadershipPolicy}. The package has no
 * clock, thread or timer of its own. Start here: {@link dev.muster.server.leadership.StepDownReason}.
 *
 * <p>Raft replaces a leader that sends no heartbeats. The nodes add to that: they replace a lost leader sooner, and a
 * leader that sends heartbeats but can do no work steps down. None of it affects safety; a wrong decision costs one
 * election or one connection. Operators read docs/reference/outages.md#what-the-nodes-do. The times are those of the
 * default {@code election.timeout}.
 *
 * <p><b>Silence alone is no evidence.</b> An overloaded node is silent, too, and its successor would get the same load.
 * So each decision compares the silence with something that answers: the kernel of the host, a second connection, or
 * another node.
 *
 * <p>The detectors are described in their packages: {@code raft.election} (followers replace a leader),
 * {@code raft.replication} (a leader that cannot commit), {@code raft.timeout} (thin links) and {@code peer} (client
 * ports).
 *
 * <h2>A leader steps down</h2>
 *
 * <p>The reasons are the values of {@code StepDownReason}:
 *
 * <ul>
 *   <li><b>Stalled commits</b> ({@code CommitProgress}): entries reach no majority, or writes make no progress for 5 s
 *       for any other reason. This fault stops writes. Way: election. Backoff: 4 s to 10 min.
 *   <li><b>Unreachable client port</b> ({@code UnreachableLeaderDetector}): no majority reaches the port. This fault stops the
 *       service. Way: transfer to a member whose port answers. Backoff: 4 s to 10 min.
 *   <li><b>Failed self-check</b> ({@code SelfProbe}): disk or client port have not answered the node for 5 s. This
 *       fault stops the service. Way: transfer. Backoff: 4 s to 10 min.
 *   <li><b>Low disk space</b> ({@code DiskSpaceMonitor}): less than {@code disk.reserve} is free. This fault stops
 *       writes. Way: transfer. Backoff: 4 s to 10 min.
 *   <li><b>Congestion</b> ({@code CongestedLeader}): confirmations take more than 1 s. This fault slows the cluster.
 *       Way: election. Backoff: 10 min to 4 h.
 *   <li><b>Slow disk</b> ({@code SlowDiskCheck}): a small write takes 100 ms, and a quarter of that at another member.
 *       This fault slows the cluster. Way: transfer to such a member. Backoff: 1 min to 4 h.
 *   <li><b>Lost quorum</b> ({@code ReplicaWatchdog}): no majority has answered for an election timeout. This fault
 *       stops the service. Way: election. Backoff: none.
 *   <li><b>Damaged log</b> ({@code DamagedEntryPolicy}): the leader cannot send an entry. This fault stops writes. Way:
 *       transfer; election if the entry is not committed. Backoff: none.
 * </ul>
 *
 * <p>A shutdown, a removal and the request of an operator are further reasons. Each leads to a transfer, without a
 * backoff.
 *
 * <p>The reasons without a backoff are forced: the leader always steps down. It prefers a member that would accept
 * writes, then a ready one, and among those the fittest. The other six follow these rules.
 *
 * <ol>
 *   <li><b>Each node tells its fitness</b> in the answer to the ping that the others send once a second
 *       ({@code leader_faults} in its status).
 *   <li><b>The successor has to be fitter:</b> its worst fault does less harm than the fault of the leader. Without
 *       such a member the leader stays, and reports {@code LEADER_STALLED} after 3 s. A transfer also needs a member
 *       that is ready, and has told its fitness in this term. If the fault has stopped writes for 5 s, it also tries
 *       a member that only answers heartbeats.
 *   <li><b>Each step-down begins a backoff,</b> even if the transfer fails. During the backoff the node counts as
 *       unfit, because some faults show only while a node leads, and it does not step down for that fault again. The
 *       backoff doubles each time. If the node leads a later term all the same, it does not wait with a transfer that
 *       ends an outage, provided that the successor is ready, has no fault, and has had none recently.
 *   <li><b>Among equally fit members, the leader prefers one without a recent fault.</b> A node forgets a fault, and
 *       its backoff, when the fault has not shown for 30 minutes plus one backoff. A client port that the leader cannot
 *       reach counts like a recent fault.
 *   <li><b>An election is steered.</b> The former leader has the longest log, so it requests no votes for 3 s, except
 *       after a lost quorum. It asks the less fit followers to do the same for 2 s, unless their logs are longer than
 *       that of the fittest one.
 * </ol>
 *
 * <p>{@code FaultPairsTest} runs the real controllers against all pairs of reasons in virtual time. Under two lasting
 * faults, a healthy node leads after at most two changes, or four if the fitness of the members is some seconds old. If
 * no member tells its fitness, nothing steers an election, and two faulty nodes can take turns. If each node has a fault
 * that shows only while it leads, the changes go on at the longest backoff: only leading shows that such a fault is over.
 *
 * <p>The former leader reports the reason as an event, in the fixed form of {@code StepDownReport}. A leader that shuts
 * down waits up to 1 s for that.
 *
 * <p>Rejected: a successor and a rate limit for each detector (with a slow disk at one node and little space at
 * another, the leadership circled between the two); handing over because of a remembered fault (it would undo the
 * transfer of an operator who has repaired the node); a field in the event of the new leader (the request that carries
 * the reason can be lost, and the field needs a feature level).
 */
@NullMarked
package dev.muster.server.leadership;

import org.jspecify.annotations.NullMarked;
