// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul.agent;

import dev.muster.bridge.BridgeCaller;
import dev.muster.bridge.consul.agent.AgentIndex.Query;
import dev.muster.core.RegistryState;
import dev.muster.core.Rejection;
import dev.muster.core.access.Resource;
import dev.muster.core.lease.Lease;
import dev.muster.core.name.ServiceName;
import dev.muster.v1.KeepAliveRequest;
import dev.muster.v1.LeasesGrpc;
import dev.muster.v1.Permission;
import dev.muster.v1.Reason;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The emulated Consul agent of one client. It has the instances that were registered from the client's address and that the client may
 * change. The client must not learn whether other instances exist. Thread-safe.
 *
 * <p>An id with characters that this registry does not allow is shortened and gets a hash. For a client that connects over loopback, the
 * address of the agent is the node's setting {@code advertise}, unless that is a loopback address, too.
 */
record Agent(String address, BridgeCaller caller, AgentIndex index) {
    /**
     * Returns the instances of this agent. Those that the client's own principal owns come first, so that another principal cannot shadow
     * them by registering the same id.
     */
    List<AgentInstance> instances(RegistryState state) {
        return find(state, new Query.OfAgent(address));
    }

    private List<AgentInstance> find(RegistryState state, Query query) {
        String identity = caller.identity();
        return index.find(state, query).stream()
                .filter(instance -> mayChange(state, identity, instance.record().service()))
                .sorted(Comparator.comparing(instance -> !owns(state, identity, instance)))
                .toList();
    }

    Optional<AgentInstance> findService(RegistryState state, String id) {
        return find(state, new Query.ById(address, id)).stream().findFirst();
    }

    Optional<AgentInstance> findCheck(RegistryState state, String id) {
        return find(state, new Query.ByCheck(address, id)).stream().findFirst();
    }

    /** Returns the instance with this id, or fails with NOT_FOUND. */
    AgentInstance service(RegistryState state, String id) {
        return findService(state, id).orElseThrow(() -> unknown("service", id));
    }

    /** Returns the instance whose check has this id, or fails with NOT_FOUND. */
    AgentInstance check(RegistryState state, String id) {
        return findCheck(state, id).orElseThrow(() -> unknown("check", id));
    }

    /** Returns the error for an id that the agent does not have. The message begins with the same words as Consul's. */
    Rejection unknown(String kind, String id) {
        return Rejection.of(
                Reason.REASON_NOT_FOUND,
                "Unknown " + kind + " ID \"" + id + "\": it is not registered from the address " + address
                        + ", or the caller may not change its service");
    }

    /**
     * Completes with a state that contains all acknowledged writes, or fails. An older state could lack an instance, and the client would
     * conclude that its registration was lost. The leader's revision is obtained by a keep-alive without leases, because that call needs
     * no permission to read.
     */
    CompletableFuture<RegistryState> newest() {
        return caller.call(LeasesGrpc.getKeepAliveMethod(), KeepAliveRequest.getDefaultInstance())
                .thenCompose(leader -> caller.stateAt(leader.getHeader().getRevision()));
    }

    private static boolean mayChange(RegistryState state, String identity, ServiceName service) {
        return state.access()
                .allows(identity, Permission.PERMISSION_REGISTER, new Resource(service.namespace(), service.service()));
    }

    static boolean owns(RegistryState state, String identity, AgentInstance instance) {
        Lease lease = state.leases().get(instance.record().lease());
        return lease != null && lease.belongsTo(identity);
    }
}
