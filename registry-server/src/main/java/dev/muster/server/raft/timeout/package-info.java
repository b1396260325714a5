// SPDX-License-Identifier: Apache-2.0
/**
 * Election timeouts and heartbeat intervals, and how pauses and congestion prolong them.
 *
 * <h2>Thin links</h2>
 *
 * <p>Heartbeats share the queue of a link with entries and with responses to clients. A full queue delays and drops
 * them, and TCP needs seconds to repeat one. {@code CongestionDetector} takes two observations as evidence:
 *
 * <ul>
 *   <li>A follower keeps receiving bytes of a request, but has had no complete message for 300 ms.
 *   <li>Two heartbeats in a row need 300 ms each, and no majority answers faster.
 * </ul>
 *
 * <p>The node that observes this tells all members, unless it is still catching up after its start: such a node reads
 * slowly on any link, and its notice would delay each failover that follows a restart. Until 10 s after the last
 * evidence, or up to 40 s across an election, the election timeouts of the members are four times as long, also those
 * of Ratis, and failed handshakes do not count as a lost host. {@code ReplicaWatchdog} measures how long no majority
 * has answered from the arrival of the last replies, not from the sending of their requests. Reads and renewals still
 * need replies to new requests.
 *
 * <p>Meanwhile each follower sends 10 KB to the other followers every 4 s ({@code FollowerLinkSurvey}). If a majority
 * without the leader exchanges that within 150 ms, the follower offers to replace the leader. It then considers a
 * silent leader lost after the configured timeout again, because the news of a step-down may be lost in the queue. When
 * the newest request that a majority has answered is older than 1 s, the leader suspends expiries, because renewals
 * wait in the same queues. If a follower has offered to replace it, the leader also steps down. Congestion may follow
 * the clients to each leader. So a leader that was elected during congestion first waits until its confirmations have
 * been late for a minute, unless it has seen no congestion for 10 minutes. A queue that fills at once, without a long
 * request in it, looks like a lost host and can cost one change of the leader. Entries of the old leader may still
 * arrive then. So a follower accepts no entries for 0.5 s after another follower has asked for its last entry, and a
 * follower whose log is too short for a majority does not stand: a lost election would cost further terms.
 *
 * <p>Rejected: never stepping down (in the network test {@code thin-leader}, writes waited for all 15 s of the fault
 * and four locks were lost, while two nodes had good links); stepping down without an offer (with slow links at all
 * nodes, the election took 14 s and three terms).
 */
@NullMarked
package dev.muster.server.raft.timeout;

import org.jspecify.annotations.NullMarked;
