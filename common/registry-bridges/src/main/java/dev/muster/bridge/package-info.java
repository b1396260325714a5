// SPDX-License-Identifier: Apache-2.0
/**
 * What all bridges share. A bridge answers clients of another registry from the state of this node, and changes the
 * registry by calls of its API. Start with {@link dev.muster.bridge.BridgeCaller}.
 *
 * <p>The node gives a bridge a {@code BridgeCaller} for each client, which applies access rules and limits
 * ({@code BridgeCallerFactory}). Bridges have no data of their own: what Eureka knows of an instance and this registry has no
 * place for is one entry in the metadata of the instance ({@code EurekaEntry}). Clients that may see the same share
 * long lists in the {@code BoundedCache} of the node; a list that is too long for it is streamed.
 *
 * <p>A TTL check of Consul is a second lease; when it has ended, {@code ConsulTtlCheckMonitor} submits {@code MarkDown}.
 * {@code DiscoveryService} adds xDS to the client port, and sends each client what differs from its
 * {@code ResourceSubscription}.
 *
 * <h2>Where to change what</h2>
 *
 * <ul>
 *   <li>What bridges answer: {@code EurekaInstance}, {@code ConsulInstance}, {@code ServiceRecords},
 *       {@code AssignmentEncoder}.
 * </ul>
 *
 * <h2>Bridges run in the node, behind an interface</h2>
 *
 * <p>{@code BridgeCaller} is all that they see, so they cannot reach Raft or storage. Their failures end a request or a
 * stream at most. They share the node's heap, so their memory is bounded.
 *
 * <p>Rejected: processes beside the node (one more program, and a copy of all lists); the client library in the node.
 */
@NullMarked
package dev.muster.bridge;

import org.jspecify.annotations.NullMarked;
