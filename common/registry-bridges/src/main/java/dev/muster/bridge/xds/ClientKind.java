// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.xds;

import dev.muster.bridge.xds.v3.Node;

/**
 * The kinds of xDS clients, which need different responses.
 *
 * <p>gRPC applies weights only to localities, so it gets one sub-zone for each weight. One locality for each instance would make the
 * client create a load balancer for each. Envoy applies weights to endpoints, and its zone-aware routing compares whole localities, so it
 * gets zones without sub-zones.
 */
enum ClientKind {
    /** Follows the weights of localities, and ignores those of endpoints. Gets its clusters from this server. */
    GRPC,
    /** Like {@link #GRPC}, but keeps calling its previous endpoints after an assignment without any. */
    GRPC_JAVA,
    /**
     * Follows the weights of endpoints, and can prefer the locality that is equal to its own. Defines its clusters in its own
     * configuration, where they can change.
     */
    ENVOY;

    /** Returns the kind of client that the xDS node description of a request indicates. Unknown clients are treated as gRPC. */
    static ClientKind of(Node node) {
        return switch (node.getUserAgentName()) {
            case "envoy" -> ENVOY;
            case "gRPC Java" -> GRPC_JAVA;
            default -> GRPC;
        };
    }
}
