// SPDX-License-Identifier: Apache-2.0
/**
 * Tests in virtual time, and the contract that ties the simulated log to the real one.
 *
 * <h2>A seeded simulation tests what is above the log</h2>
 *
 * <p>Tests in real time rarely reach the orders of events around a hanging node or a restore. So services take clocks
 * and threads from a {@code Platform} and channels from a {@code NodeConnector}, and can run in virtual time.
 *
 * <p>Rejected: Ratis in virtual time (it has its own threads and clocks); a log that is told who leads (produces
 * histories that Raft cannot); the in-process transport of gRPC (neither delays nor loses messages).
 *
 * <h2>Applications and faults</h2>
 *
 * <p><b>Applications</b> write, read, register, watch, take numbers, hold locks and stand in elections. They cancel
 * calls, close their clients, and have slow or failing callbacks.
 * An operator removes instances and takes locks away.
 *
 * <p>These are the faults of each target:
 *
 * <ul>
 *   <li><b>One node:</b> it is killed or stopped, hangs, loses power, is partitioned from its peers or from clients;
 *       its host is silent; its client port is blocked; it cannot forward; one connection is dead, or all are reset;
 *       leadership moves.
 *   <li><b>The majority:</b> killed, hanging or cut apart; a slow network.
 *   <li><b>The whole cluster:</b> a restore, also repeated or of an older backup; a takeover by another site; the
 *       replaced site returns.
 *   <li><b>An application:</b> it is paused, killed or partitioned; one of its endpoints or connections is dead; its
 *       only endpoint is a load balancer. Independently of these, its client runs out of memory at random places.
 * </ul>
 *
 * <p>From these follow deposed leaders, unknown outcomes and installed snapshots. A series of seeds counts each kind of
 * fault and outcome, and fails if one never occurs.
 *
 * <h2>Checkers</h2>
 *
 * <p>The history checkers of {@code dev.muster.testing.check} judge each run. Further ones compare what clients saw
 * with what was committed at that moment:
 *
 * <ul>
 *   <li>{@code Progress}: Within 9 s a write in a session or with a key has its result. Within 16 s a running
 *       registration is listed, and a view is current. No client reports a false state or age.
 *   <li>{@code LockProgress}: Within 16 s a free lock goes to a waiter, and a holder notices a loss. A closed lock is
 *       free within 10 s, an abandoned one within its ttl plus 3 s, and a kept one does not begin again with a new
 *       leader. No healthy client loses a lock with a ttl of 5 s or more.
 *   <li>{@code LockOrder}: Waiters get a lock in the order of their arrival, while the leader and their connections
 *       stay.
 *   <li>The applications themselves: Each call ends, each loss of a lock is reported once, a closed registration leaves the
 *       list, and {@code problem()} is not empty during a restart of the client, for a missing instance or for an old view.
 *   <li>{@code Exclusion}: One holder at a time, by {@code isHeld()} and by the calls of candidates.
 *   <li>{@code Restores}: Locks of a backup stay away, tokens rise, and no client returns to a cluster that it has seen
 *       replaced.
 * </ul>
 *
 * <p>These times ({@code Patience}) count while a majority works and the client is healthy, so also during faults of
 * one node. After a restore they begin 18 s later, and after the leader's client port is blocked 4 s later. The history
 * checkers allow two things:
 *
 * <ul>
 *   <li>The age of a view omits the time for which its last frame was under way.
 *   <li>The holder of a lock that is taken away with {@code now} may overlap with the next one.
 * </ul>
 *
 * <p>{@code RoutingTimesTest} measures single faults, also behind a load balancer. No write may take 3 s, and no lease
 * or lock of 5 s may be lost. If the leader is lost or frozen, clients that know the nodes have to be served within
 * 0.3 s after the election. {@code -Dtest.seeds=20} runs more seeds.
 *
 * <p>Health checks and mirrors run in the simulation, too: {@code CheckerDecisionsTest} and {@code MirrorDecisionsTest}
 * have a case for each decision, and {@code CheckerSeedsTest} and {@code MirrorSeedsTest} add seeded faults and
 * restores. {@code MaintenanceSeedsTest} draws maintenance, drains and updates, and judges each committed state.
 * {@code CrashDecisionsTest} and {@code CrashSeedsTest} do the same for crash detection.
 */
@NullMarked
package dev.muster.tests.simulation;

import org.jspecify.annotations.NullMarked;
