// SPDX-License-Identifier: Apache-2.0
/**
 * Calls from this node to the client ports of other nodes: discovery, reports and events
 * ({@link dev.muster.server.peer.PeerCalls}), and forwarded calls and read barriers
 * ({@link dev.muster.server.peer.LeaderLink}). Raft messages use the peer port and the package {@code raft}.
 *
 * <h2>Connections to client ports</h2>
 *
 * <p>Forwarded calls, read barriers and the other calls between nodes use a {@code ChannelPool}. If nothing comes back
 * after a request, {@code ConnectionCheck} probes that connection, and then a new one. The old connection is closed
 * only if it stays silent after the new one has answered. Because one busy thread silences only its own connections, a
 * further probe has to pass through all threads of that node ({@code AllThreadsProbeInterceptor}).
 *
 * <p>If the new connection to the leader is silent, too, the follower sends a {@code PortComplaint} to the Raft ports
 * of all members ({@code LeaderPortProbe}). The other followers then probe for themselves. Any answer, and a connection
 * that the leader closes, proves that the port is reachable.
 *
 * <p>When so many members complain that the rest are no majority, {@code ExpiryPause} suspends expiries.
 * {@code UnreachableLeaderDetector} then reports the fault, and proposes the members whose client ports answer as successors. A node
 * whose threads lag, or whose new connections queue up, neither complains nor steps down ({@code LoadAwareTicks}). During
 * congestion, complaints only suspend expiries.
 *
 * <p>Rejected: a pause whenever no renewal arrives (the death of the only client looks the same, and one client on the
 * leader's own host would hide the fault); short keep-alives of gRPC (they close the connections of an overloaded
 * leader, whose clients then all reconnect).
 */
@NullMarked
package dev.muster.server.peer;

import org.jspecify.annotations.NullMarked;
