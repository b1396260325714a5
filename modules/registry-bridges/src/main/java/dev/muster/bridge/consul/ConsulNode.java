// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul;

import com.google.common.net.InetAddresses;
import com.google.gson.JsonObject;

/** The host of instances as a node of Consul. This registry does not know machines. Immutable. */
record ConsulNode(String host) {
    /**
     * The dummy address of RFC 7600, for a node whose IP address is not known. Some clients resolve the address of each node, and a
     * name without an answer would make them lose the whole list.
     */
    static final String NO_ADDRESS = "192.0.0.8";

    /** Returns the node as a field of an entry, and in the list of nodes. */
    JsonObject json(String datacenter) {
        String address = InetAddresses.isInetAddress(host) ? host : NO_ADDRESS;
        JsonObject tagged = new JsonObject();
        tagged.addProperty("lan", address);
        tagged.addProperty("wan", address);
        JsonObject node = new JsonObject();
        node.addProperty("ID", "");
        node.addProperty("Node", host);
        node.addProperty("Address", address);
        node.addProperty("Datacenter", datacenter);
        node.add("TaggedAddresses", tagged);
        node.add("Meta", new JsonObject());
        return node;
    }
}
