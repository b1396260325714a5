// SPDX-License-Identifier: Apache-2.0
/**
 * The public API of the Muster client: register instances of services and keep them registered, look up services, and
 * keep live copies of their instance lists. Start with {@link dev.muster.client.MusterClient}.
 *
 * <p>A client keeps one connection, to a preferred node that it chooses at random. When that node hangs, a client with
 * a waiting write opens a second connection after 0.15 s. The client closes such a further connection after 25 s
 * without a call or stream, and has one connection again within about a minute and a half. After a change of the
 * leader, it tries the former leader last for 5 s. It returns to its first preferred node at a random time. A session
 * with 20 writes or lookups within 2 s moves to the leader, until a minute after the last such burst; the views stay at
 * the preferred node. Meanwhile the client also keeps a connection to a follower, through which that session goes on for
 * the first seconds after a change of the leader.
 *
 * <p>If the preferred node refuses a call for lack of memory, the client tries the other nodes, and retries each node that lacks memory
 * once a second until the call times out; the preferred node stays the same. Behind a load balancer, such a call stays at its node. If
 * the preferred node has no memory for a view, the client moves if another node admits a new stream, at most once in 30 s. Otherwise it
 * keeps its working views, and asks for the refused view every 5 s.
 *
 * <p>A client that lacks CPU time does not mistake its own delays for a silent node. It stays at its node up to 30 s longer, but calls
 * keep their timeouts. A single pause of the client delays a move by its own length, plus at most 0.1 s.
 *
 * <p>A client that was without a session stream for 2 s, also during a slow failover, assumes that all clients are reconnecting at
 * once, and stays at the first node that answers. For 15 to 75 s, its session does not move to the leader or to another preferred node.
 * Until three renewals in a row have taken less than a second, a node that hangs can delay its writes by 6 s instead of 1 s.
 */
@NullMarked
package dev.muster.client;

import org.jspecify.annotations.NullMarked;
