// SPDX-License-Identifier: Apache-2.0
/**
 * Decides which node a client connects to: the state machine {@code Router} and its parts. No I/O; confined to the event loop.
 *
 * <p>Session, views and calls report events to the {@code Router}. It answers with routes, restarts, probes and one timer, which
 * {@code NodePool} and {@code NodeProber} carry out. {@code RoutingTimeouts} holds its timeouts and delays. Routing does not affect safety: only
 * traffic that is safe to repeat is restarted. Operators read docs/reference/outages.md.
 *
 * <ul>
 *   <li>{@code Route} is one connection; two routes to one address may reach different nodes.
 *   <li>{@code RoutedTraffic} is what can be restarted: the session, the views, a write that is safe to repeat, or a hedged
 *       call to the only address.
 *   <li>{@code NodeAddressTable} has the addresses, the home (the default node for streams and calls), leader and term, and which nodes are
 *       avoided (tried last).
 *   <li>{@code SlowNodeSearch} finds out why an answer is overdue.
 *   <li>{@code StreamRebalancer} moves working streams to the leader, the home, the first home, or a node with memory.
 *   <li>{@code CertificateRollover} replaces a connection with an old certificate when its successor works.
 *   <li>{@code ReconnectStormDetector} detects a reconnect storm, in which all clients reconnect at once.
 * </ul>
 *
 * <p>Timeouts stay with the streams and calls, which report them as failures. {@code Discovery} reports the members,
 * {@code HedgedCall} which node was faster, and {@code HomeCluster} decides which cluster the client uses.
 *
 * <h2>Following the term</h2>
 *
 * <p>Nodes report the leader and the term in their status, in the hello of a session, and in the error {@code NOT_LEADER} that ends a
 * session's stream. The router ignores a lower term. It believes a report without a term,
 * unless that names a leader that was just replaced. A new leader restarts all traffic that waits for the former one.
 *
 * <p>When a leader is lost, the TLS handshakes of its clients would take longer than the election. So a busy session (one with a
 * high request rate, see {@code RequestRate}) keeps a connection to a follower. After a change of the leader it resumes there, and
 * moves to the successor after a random time of 1.5 to 15 s. For 1 s, no search begins at a node that has named the new leader.
 *
 * <p>{@code Forwarder} ends forwarded streams as soon as it knows the successor, and the session resumes on the same connection. The
 * node itself repeats a forwarded renewal, or a write with an idempotency key, at the successor ({@code RepeatableCall}), which also
 * serves clients over HTTP. Other forwarded calls get one more second, in which a leader that has handed over still answers them.
 *
 * <h2>The search</h2>
 *
 * <p>A search proceeds in steps. A step is 75 ms, or twice the recent response time, up to 0.5 s. One slow answer at most doubles
 * it.
 *
 * <ol>
 *   <li>When an answer is one step overdue, the client asks that node, the suspect, for its status on the same
 *       connection. It repeats that at each step, and more slowly after 1.5 s.
 *   <li>If the suspect is silent for another step, or the wait reaches 1 s, the client also asks another node, a witness, on a
 *       second connection. While no witness serves or is in an election, it adds further ones. A busy session asks a witness after
 *       two steps in any case.
 *   <li>The answer of a witness can move the home there, with session, views and waiting writes:
 * </ol>
 *
 * <ul>
 *   <li>If the suspect is silent, and the witness names a new leader, the client moves at once.
 *   <li>If the suspect is silent, and the witness serves, the client moves after 1 s.
 *   <li>If the suspect answers and has missed the new leader, and the witness serves, the client moves 0.25 s after the
 *       client has learned of that leader.
 *   <li>If the suspect answers and does not lead, and the witness leads, the client moves after 1 s; after 0.25 s if
 *       the suspect has just lost the leadership.
 *   <li>If the suspect answers and does not lead, and the witness follows, the client moves after 1.5 s, unless a probe
 *       of the leader is still unanswered. Until then the witness may name a dead leader.
 *   <li>If the suspect answers and leads, and the witness names the same leader, the client stays: the leader is only
 *       slow.
 * </ul>
 *
 * <h2>Closed connections</h2>
 *
 * <p>After a closed connection, a client moves its home to the next node. With crash detection (docs/reference/crash-detection.md)
 * it first tries the same address once. A node that was unreachable is avoided for 5 s. If the home refuses a call while all other
 * nodes are avoided, the client tries the one that failed first.
 *
 * <h2>Shared addresses</h2>
 *
 * <p>An address may stand for several nodes if no member advertises it, or, while the members are unknown, if it is the
 * only one. Witnesses are then new connections to the same address. Without a search, a refusal or a timeout replaces a
 * connection that is at least 1 s old.
 *
 * <h2>Overload</h2>
 *
 * <ul>
 *   <li>One search runs at a time, with at most 10 witnesses. No node is asked again before it has answered, or 3 s
 *       have passed. Slow answers space the probes out.
 *   <li>At a shared address, further witnesses come more slowly while several handshakes are unanswered, or another
 *       node knows no leader either.
 *   <li>A connection that has never answered gets 1 s before the first probe. Each move that brings no answer doubles the time that the
 *       client waits before the next move, from 1 s up to 16 s.
 *   <li>A session for which no caller waits searches only in the last 2.5 s of its lease. In a storm, a session waits
 *       6 s before it searches, except at the former leader.
 *   <li>A timer that fires late waits up to 0.1 s more, so that the client reads what arrived during its pause. If that
 *       timer is late again, its whole delay begins again, for up to 30 s without the lag itself
 *       ({@code LagAwareTimer}). A starved client thus opens no further connections.
 * </ul>
 *
 * <p>Rejected: a standing second connection for each client (twice the connections for a rare event); a move as soon as
 * any other node answers (each pause of a node would move its writers); keep-alive pings of gRPC (they do not show
 * whether a node can forward).
 *
 * <h2>A Java client has one home node</h2>
 *
 * <p>A new connection costs a node far more than a new stream. So a client keeps one connection across changes of the
 * leader, and only the clients of a lost node connect anew. The price: a follower forwards the renewals of its clients.
 *
 * <p>Rejected: all sessions at the leader (two connections for most clients, and a new one for each at a failover); a
 * leader that clients remember across a restart (less work in all, but more for the busiest node).
 */
@NullMarked
package dev.muster.client.internal.routing;

import org.jspecify.annotations.NullMarked;
