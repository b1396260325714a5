// SPDX-License-Identifier: Apache-2.0
/**
 * The transport for the messages of Ratis: blocking sockets with one request at a time on each connection. It does not
 * interpret the messages. Start here: {@link dev.muster.server.raft.transport.PeerLink} sends requests, {@link
 * dev.muster.server.raft.transport.PeerServer} answers them.
 *
 * <h2>Nodes use their own transport</h2>
 *
 * <p>The transport has blocking sockets and one request at a time for each follower. Throughput comes from batches of
 * up to 2 MB. Revisit when nodes are so far apart that one batch for each round trip is too little.
 *
 * <p>Rejected: Ratis' gRPC transport (four or five threads on each side for a lone write; forgets what was sent when a
 * connection breaks); its Netty transport (a slow disk holds up votes); several requests in flight (complex recovery);
 * non-blocking sockets (two more thread changes).
 */
@NullMarked
package dev.muster.server.raft.transport;

import org.jspecify.annotations.NullMarked;
