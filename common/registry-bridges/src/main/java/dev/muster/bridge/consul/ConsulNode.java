// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul;

import com.google.common.net.InetAddresses;
import com.google.gson.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;

/**
 * Presents the host of an instance as a Consul node. This registry has no records of machines, so the node is derived from the instance.
 * Immutable.
 *
 * <p>The id that a Consul client gives to an instance is unique only at its agent. Programs tell instances with the same id apart by
 * their node: Traefik by the node's id, and Orbitz's client by the node's address. So the node's id is derived from the agent, and so is
 * the node's address if the host is not an IP address.
 *
 * @param agent the address from which a client of Consul has registered the instance; empty for all other instances
 */
record ConsulNode(String host, Optional<String> agent) {
    /**
     * The dummy address of RFC 7600, for a node whose IP address is not known. Some clients resolve the address of each node, and a
     * name without an answer would make them lose the whole list.
     */
    static final String NO_ADDRESS = "192.0.0.8";

    /** Returns the node as a field of an entry, and in the list of nodes. */
    JsonObject json(String datacenter) {
        String address = InetAddresses.isInetAddress(host) ? host : agent.orElse(NO_ADDRESS);
        JsonObject tagged = new JsonObject();
        tagged.addProperty("lan", address);
        tagged.addProperty("wan", address);
        JsonObject node = new JsonObject();
        node.addProperty("ID", agent.map(ConsulNode::id).orElse(""));
        node.addProperty("Node", host);
        node.addProperty("Address", address);
        node.addProperty("Datacenter", datacenter);
        node.add("TaggedAddresses", tagged);
        node.add("Meta", new JsonObject());
        return node;
    }

    private static String id(String agent) {
        return UUID.nameUUIDFromBytes(agent.getBytes(StandardCharsets.UTF_8)).toString();
    }
}
