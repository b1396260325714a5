// SPDX-License-Identifier: Apache-2.0
/**
 * The client port of a node: connections, forwarding to the leader, and calls within the process. Start here: {@link
 * dev.muster.server.rpc.RpcServer}. Every node accepts every call. Handlers never block, so they run on the threads of the
 * connections.
 *
 * <p>A call passes these steps. {@link dev.muster.server.rpc.RpcServices#serve} defines their order:
 *
 * <ol>
 *   <li>{@link dev.muster.server.rpc.access.Caller} identifies the client by its address, token and certificate.
 *   <li>{@code Forwarder} sends the call to the leader, if only the leader can execute it. The leader starts at step 1.
 *   <li>{@link dev.muster.server.rpc.access.RateInterceptor} rejects callers that send too many requests.
 *   <li>{@link dev.muster.server.rpc.access.AccessInterceptor} checks the permission of the caller.
 *   <li>The service, in the package {@code rpc.service}, validates the request. It answers a read from the state of this
 *       node, and submits a write to the replicated log.
 *   <li>Each node applies the write. {@link dev.muster.core.apply.Registry#apply} validates it and checks the permission again,
 *       because the state may have changed since then.
 *   <li>The result goes back to the caller: a response, or an error as a gRPC status ({@link
 *       dev.muster.server.replica.Statuses}).
 * </ol>
 *
 * <p>A session stream passes steps 1 to 3 once. Then each of its requests passes the other steps in {@link
 * dev.muster.server.rpc.session.SessionHandler}, which also limits the rate of writes.
 *
 * <h2>No second protocol for forwarded sessions</h2>
 *
 * <p>One multiplexed stream between nodes could replace the stream of each forwarded session. But when clients
 * reconnect, most of the work of the I/O threads is work that any gRPC server with so many connections has. A second
 * protocol would therefore save little.
 */
@NullMarked
package dev.muster.server.rpc;

import org.jspecify.annotations.NullMarked;
