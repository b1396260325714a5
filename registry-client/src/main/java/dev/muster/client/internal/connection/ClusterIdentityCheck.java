// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.muster.client.internal.routing.Route;
import dev.muster.v1.Header;
import dev.muster.v1.StatusResponse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Ensures that unary calls use only nodes of the client's own cluster, the {@link HomeCluster}. A unary request names no cluster, so the
 * client has to check the header of each response. That is not always enough: a write has already been executed by then, and an error has
 * no header. Therefore a client that knows of other clusters asks a node for its status before the first call to it, and again after each
 * failure of the connection. Confined to the event loop.
 */
final class ClusterIdentityCheck {
    private final Supplier<HomeCluster> home;
    private final NodePool nodePool;

    /**
     * The addresses whose last answer came from a cluster that the client may use, each with the route (connection) of that answer. The
     * route is stored because another route to the same address may lead to another node.
     */
    private final Map<String, Route> admittedNodes = new HashMap<>();

    /** The addresses whose last answer came from a cluster that the client must not use. */
    private final Set<String> refusedNodes = new HashSet<>();

    private long admittedEpoch;

    ClusterIdentityCheck(Supplier<HomeCluster> home, NodePool nodePool) {
        this.home = home;
        this.nodePool = nodePool;
    }

    /** Returns whether the node's cluster has to be checked with a status call before it gets a request. */
    boolean needsCheck(String address) {
        return (home.get().knowsOtherClusters() || refusedNodes.contains(address)) && !knows(address);
    }

    /** Returns whether the last answer of the node came from the cluster of the client. */
    boolean knows(String address) {
        return admittedEpoch == home.get().epochId() && admittedNodes.get(address) == nodePool.route(address);
    }

    /** Returns whether the client may use this answer of the node. An answer without an epoch proves nothing, and passes. */
    boolean admits(String address, Object answer) {
        return admits(address, answer instanceof StatusResponse status ? status.getClusterId() : "", header(answer));
    }

    /** Like {@link #admits(String, Object)}. {@code clusterId} is empty if the answer names none. */
    boolean admits(String address, String clusterId, Header header) {
        if (header.getEpochId() == 0) {
            return true;
        }
        if (!home.get().admits(address, ClusterLineage.of(clusterId, header))) {
            admittedNodes.remove(address);
            refusedNodes.retainAll(nodePool.addresses());
            refusedNodes.add(address);
            return false;
        }
        refusedNodes.remove(address);
        if (admittedEpoch != header.getEpochId()) {
            admittedEpoch = header.getEpochId();
            admittedNodes.clear();
        }
        if (admittedNodes.put(address, nodePool.route(address)) == null) {
            admittedNodes.keySet().retainAll(nodePool.addresses());
        }
        return true;
    }

    /** Returns whether the node with this status belongs to the client's cluster, or the client knows no cluster yet. */
    boolean includes(StatusResponse status) {
        return home.get().includes(status);
    }

    /** Records that the connection has failed. The next one may lead to another node. */
    void connectionFailed(String address) {
        admittedNodes.remove(address);
    }

    static Header header(Object answer) {
        if (answer instanceof Message message) {
            FieldDescriptor field = message.getDescriptorForType().findFieldByName("header");
            if (field != null && message.getField(field) instanceof Header header) {
                return header;
            }
        }
        return Header.getDefaultInstance();
    }
}
