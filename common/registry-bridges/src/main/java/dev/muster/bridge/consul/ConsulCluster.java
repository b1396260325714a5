// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import dev.muster.bridge.BridgeCaller;
import dev.muster.v1.ClusterGrpc;
import dev.muster.v1.Member;
import dev.muster.v1.MembersRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Answers the Consul calls about the cluster itself: the agent, the leader and the Raft peers. All nodes appear as the same agent.
 * Stateless.
 */
final class ConsulCluster {
    private static final String AGENT = "muster";
    /** The Consul version that the agent reports. Some programs read it to detect features. */
    private static final String VERSION = "1.22.0";

    private static final int ALIVE = 1;

    private ConsulCluster() {}

    /** Returns the agent, with the fields that clients require. */
    static JsonElement agent(String datacenter) {
        JsonObject config = new JsonObject();
        config.addProperty("Datacenter", datacenter);
        config.addProperty("NodeName", AGENT);
        config.addProperty("NodeID", "");
        config.addProperty("Revision", "");
        config.addProperty("Server", true);
        config.addProperty("Version", VERSION);
        JsonObject agent = new JsonObject();
        agent.add("Config", config);
        agent.add("DebugConfig", new JsonObject());
        agent.add("Member", member(datacenter));
        agent.add("Meta", new JsonObject());
        return agent;
    }

    /**
     * Returns the agent as a member of Consul's gossip pool. This registry has no gossip pool, so the member has neither an address nor
     * protocols.
     */
    private static JsonObject member(String datacenter) {
        JsonObject tags = new JsonObject();
        tags.addProperty("dc", datacenter);
        JsonObject member = new JsonObject();
        member.addProperty("Name", AGENT);
        member.addProperty("Addr", ConsulNode.NO_ADDRESS);
        member.addProperty("Port", 0);
        member.add("Tags", tags);
        member.addProperty("Status", ALIVE);
        for (String protocol : List.of("Protocol", "Delegate")) {
            List.of("Min", "Max", "Cur").forEach(version -> member.addProperty(protocol + version, 0));
        }
        return member;
    }

    /** Completes with the Raft address of the leader; empty if there is none. */
    static CompletableFuture<JsonElement> leader(BridgeCaller caller) {
        return raftAddresses(caller, Member::getLeader)
                .thenApply(addresses -> new JsonPrimitive(addresses.isEmpty() ? "" : addresses.get(0)));
    }

    /** Completes with the Raft addresses of all members. */
    static CompletableFuture<JsonElement> peers(BridgeCaller caller) {
        return raftAddresses(caller, member -> true).thenApply(ConsulInstance::array);
    }

    private static CompletableFuture<List<String>> raftAddresses(BridgeCaller caller, Predicate<Member> wanted) {
        return caller.call(ClusterGrpc.getMembersMethod(), MembersRequest.getDefaultInstance())
                .thenApply(members -> members.getMembersList().stream()
                        .filter(wanted)
                        .map(Member::getRaftAddress)
                        .toList());
    }
}
