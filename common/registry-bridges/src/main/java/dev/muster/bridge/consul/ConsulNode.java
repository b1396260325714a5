// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul;

import com.google.common.net.InetAddresses;
import com.google.gson.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;

/**
 * The host of instances as a node of Consul. This registry does not know machines. Immutable.
 *
 * <p>The id that a client of Consul gives to an instance is unique only at its agent. Readers tell such instances apart by their node:
 * Traefik by its id, and Orbitz's client by its address. So both come from the agent.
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
