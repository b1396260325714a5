// SPDX-License-Identifier: Apache-2.0
/**
 * How followers detect a lost leader, and stand for election.
 *
 * <p>How soon the election begins depends on what a follower observes. These times apply with the default
 * {@code election.timeout}:
 *
 * <ul>
 *   <li>The leader's port closes a connection, and refuses a new one ({@code LeaderLivenessProbe}): after a few
 *       milliseconds.
 *   <li>A heartbeat is 40 ms overdue, and five TCP handshakes, 20 ms apart, get no answer ({@code SilentLeaderDetector},
 *       {@code TcpHandshakes}): 0.2 s after recent writes, otherwise up to 0.4 s; plus round trips.
 *   <li>The leader answers that it has stepped down ({@code SilentLeaderDetector}): after the same time.
 *   <li>The host completes a handshake, but the leader stays silent (Ratis, {@code SilentLeaderDetector}): after 0.5 to 1 s.
 * </ul>
 *
 * <p>Except in the first case, a majority has to agree that the leader is lost. Followers ask each other what they
 * observe ({@code PeerView}), and then stand for election in the order of their logs, 150 ms apart. A leader does not
 * count as silent while bytes of a long request keep arriving. A paused virtual machine looks like a lost host, so a
 * node bases an election on failed handshakes at most once a minute.
 *
 * <p>The election timers of Ratis run meanwhile. A split vote would cost a further timeout, so for 250 ms a node either
 * stands or grants pre-votes ({@code ElectionTurns}). A follower that is not first in the order asks the others for
 * permission to stand (the turn), because the first one may only be slow. A node that grants the turn does not stand
 * for 0.5 s.
 *
 * <p>A failover waits for no TLS handshake between nodes: each node keeps three idle connections to each Raft port
 * ({@code PeerConnector}), and one to the client port of each possible successor ({@code LeaderLink#prepareFor}).
 *
 * <p>A leader sends heartbeats every 50 ms for a second after each entry, and otherwise every 250 ms
 * ({@code HeartbeatTimes}). While elections or process pauses recur, {@code ElectionTimeouts} grow up to 12 s, and the
 * waits of {@code SilentLeaderDetector} and {@code AppendStallDetector} with them. That needs reflection until Ratis can change
 * timeouts at run time.
 *
 * <p>Rejected: shorter timeouts (leadership is lost under load); longer ones always (a hanging leader stops writes for
 * as long); an election after any broken connection (a bad network would change leaders); frequent heartbeats always
 * (an idle cluster would pay, while no writer waits).
 */
@NullMarked
package dev.muster.server.raft.election;

import org.jspecify.annotations.NullMarked;
