// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.eureka;

import com.google.gson.JsonObject;
import dev.muster.bridge.BridgeCaller;
import dev.muster.bridge.BridgeInstances;
import dev.muster.core.RegistryState;
import dev.muster.core.Rejection;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.catalog.Tombstone;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.v1.DeregisterRequest;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.Instance;
import dev.muster.v1.KeepAliveRequest;
import dev.muster.v1.LeasesGrpc;
import dev.muster.v1.Metadata;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.RegisterResponse;
import dev.muster.v1.RegistryGrpc;
import dev.muster.v1.RevokeLeaseRequest;
import dev.muster.v1.Status;
import dev.muster.v1.UpdateRequest;
import dev.muster.v1.UpdateResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Changes instances for one client of Eureka. Each instance has a lease of its own. An instance that was not registered through the
 * Eureka bridge is treated as unknown, even if its process has switched from Eureka to another client library and kept its id.
 * Thread-safe.
 *
 * <p>A repeated registration keeps the status override and the weight that an operator has set. Clients register again whenever their
 * status changes, and know nothing of drains and weights, so a drained instance could otherwise get requests again at any time.
 */
final class EurekaWrites {
    private final BridgeCaller caller;

    EurekaWrites(BridgeCaller caller) {
        this.caller = caller;
    }

    /** An instance that this bridge has registered. */
    private record Registered(InstanceRecord record, Instance instance, EurekaEntry entry) {}

    /**
     * Registers an instance, or replaces the registered one unless that has a newer {@code lastDirtyTimestamp}. A status and a weight
     * that an operator has set are kept.
     */
    CompletableFuture<RegisterResponse> register(ServiceName service, JsonObject body) {
        EurekaJsonReader posted = new EurekaJsonReader(body);
        InstanceName name = new InstanceName(service, EurekaInstance.id(posted));
        authorize(name);
        GrantLeaseRequest lease = GrantLeaseRequest.newBuilder()
                .setTtlMillis(EurekaLease.of(posted).ttlMillis())
                .build();
        // Refuses an invalid instance before anything is written.
        Instance first = EurekaInstance.read(name, posted, EurekaStatus.UNKNOWN);
        return caller.call(LeasesGrpc.getGrantMethod(), lease)
                .thenCompose(granted -> caller.stateAt(granted.getHeader().getRevision())
                        .thenCompose(state -> find(state, name)
                                .map(before -> replace(before, posted, granted.getLease()))
                                .orElseGet(() -> register(
                                        wasOutOfService(state, name)
                                                ? EurekaInstance.read(name, posted, EurekaStatus.OUT_OF_SERVICE)
                                                : first,
                                        granted.getLease()))));
    }

    private CompletableFuture<RegisterResponse> replace(Registered before, EurekaJsonReader posted, long lease) {
        int weight = before.instance().getWeight();
        long changed = EurekaFields.of(posted).lastDirty();
        // Detect a stale request: one that the client has given up can arrive after the next one.
        boolean isLate = changed != 0 && changed < before.entry().fields().lastDirty();
        Instance next = isLate
                ? before.instance()
                : EurekaInstance.read(
                                before.record().key(), posted, before.entry().override())
                        .toBuilder()
                        .setWeight(weight)
                        .build();
        return (weight == 0 ? registerWithoutWeight(next, lease) : register(next, lease)).thenApply(registered -> {
            revokeLease(before);
            return registered;
        });
    }

    private CompletableFuture<RegisterResponse> register(Instance instance, long lease) {
        return caller.call(
                RegistryGrpc.getRegisterMethod(),
                RegisterRequest.newBuilder()
                        .setInstance(instance)
                        .setLease(lease)
                        .build());
    }

    /**
     * Registers an instance with the weight 0, which only an update can set. Until that update the instance drains, so that it gets no
     * requests.
     */
    private CompletableFuture<RegisterResponse> registerWithoutWeight(Instance instance, long lease) {
        return register(instance.toBuilder().setStatus(Status.STATUS_DRAINING).build(), lease)
                .thenCompose(registered -> caller.call(
                                RegistryGrpc.getUpdateMethod(),
                                UpdateRequest.newBuilder()
                                        .setKey(instance.getKey())
                                        .setIncarnation(registered.getIncarnation())
                                        .setStatus(instance.getStatus())
                                        .setWeight(0)
                                        .build())
                        .thenApply(updated -> registered));
    }

    /**
     * Renews the lease of an instance. Fails with NOT_FOUND if the client has to register again: because the instance is unknown, or
     * because its last change has not arrived. The state of this node may be outdated, so both causes are checked again at the leader's
     * revision before the call fails.
     */
    CompletableFuture<?> renew(InstanceName name, long lastDirty) {
        authorize(name);
        return find(caller.state(), name)
                .map(known -> renew(known, lastDirty))
                .orElseGet(() -> CompletableFuture.completedFuture(false))
                .thenCompose(renewed -> renewed
                        ? CompletableFuture.completedFuture(true)
                        : newest(name).thenCompose(known -> renew(known, lastDirty)))
                .thenAccept(renewed -> {
                    if (!renewed) {
                        throw Rejection.notFound(name);
                    }
                });
    }

    /**
     * Renews the lease, unless {@code lastDirty} shows that the client has a change that is not registered. Completes with whether the
     * lease was renewed.
     */
    private CompletableFuture<Boolean> renew(Registered known, long lastDirty) {
        long sent = known.entry().fields().lastDirty();
        if (lastDirty > (sent == 0 ? known.instance().getRegisteredAtMillis() : sent)) {
            return CompletableFuture.completedFuture(false);
        }
        KeepAliveRequest request =
                KeepAliveRequest.newBuilder().addLeases(known.record().lease()).build();
        return caller.call(LeasesGrpc.getKeepAliveMethod(), request)
                .thenApply(renewed -> renewed.getUnknownCount() == 0);
    }

    /** Removes an instance. */
    CompletableFuture<Void> cancel(InstanceName name) {
        return newest(name)
                .thenCompose(known -> caller.call(
                                RegistryGrpc.getDeregisterMethod(),
                                DeregisterRequest.newBuilder()
                                        .setKey(name.toProto())
                                        .setIncarnation(known.record().incarnation())
                                        .build())
                        .thenRun(() -> revokeLease(known)));
    }

    /** Ends the lease that an instance had. If the call fails, for example because another principal owns the lease, it expires. */
    private void revokeLease(Registered former) {
        var _ = caller.call(
                LeasesGrpc.getRevokeMethod(),
                RevokeLeaseRequest.newBuilder()
                        .setLease(former.record().lease())
                        .build());
    }

    /**
     * Sets a status override, which takes precedence over the status that the client reports. UNKNOWN is stored as DOWN, as in a
     * registration.
     */
    CompletableFuture<UpdateResponse> override(InstanceName name, EurekaStatus status) {
        return change(name, entry -> entry.withOverride(EurekaStatus.of(status.toStatus())));
    }

    /**
     * Removes the status override, so that the status reported by the client applies again. If there was an override and {@code reported}
     * is present, it becomes the reported status.
     */
    CompletableFuture<UpdateResponse> endOverride(InstanceName name, Optional<String> reported) {
        Optional<EurekaStatus> status = reported.map(text -> EurekaStatus.parse(Optional.of(text)));
        return change(
                name,
                entry -> entry.override() == EurekaStatus.UNKNOWN
                        ? entry
                        : new EurekaEntry(status.orElse(entry.reported()), EurekaStatus.UNKNOWN, entry.fields()));
    }

    private CompletableFuture<UpdateResponse> change(InstanceName name, UnaryOperator<EurekaEntry> change) {
        return newest(name).thenCompose(known -> {
            EurekaEntry changed = change.apply(known.entry());
            if (changed.override() == EurekaStatus.UP && known.instance().getWeight() == 0) {
                throw Rejection.invalid(
                        "status", "UP", "another one while the weight is 0; set a weight with the API of Muster");
            }
            return caller.call(
                    RegistryGrpc.getUpdateMethod(),
                    BridgeInstances.update(
                                    known.record(), changed.statusAfterChange().toStatus())
                            .setMetadata(Metadata.newBuilder()
                                    .putAllEntries(known.instance().getMetadataMap())
                                    .putEntries(EurekaEntry.METADATA_NAME, changed.toMetadata()))
                            .build());
        });
    }

    /**
     * Completes with the instance as it is at the leader's revision. That revision is obtained by a keep-alive without leases, because
     * this call needs neither the permission to read nor the instance's lease, which an operator does not own.
     */
    private CompletableFuture<Registered> newest(InstanceName name) {
        authorize(name);
        return caller.call(LeasesGrpc.getKeepAliveMethod(), KeepAliveRequest.getDefaultInstance())
                .thenCompose(leader -> caller.stateAt(leader.getHeader().getRevision()))
                .thenApply(state -> known(state, name));
    }

    /** Checks the permission before any lookup, so that a client that may not change an instance does not learn whether it exists. */
    private void authorize(InstanceName name) {
        caller.authorize(UpdateRequest.newBuilder().setKey(name.toProto()).build());
    }

    /** Whether the instance had the override OUT_OF_SERVICE from an operator when it was removed because its lease had expired. */
    private static boolean wasOutOfService(RegistryState state, InstanceName name) {
        ServiceEntry service = state.catalog().service(name.service());
        Tombstone removed = service == null ? null : service.tombstone(name.id());
        InstanceRecord last = removed == null ? null : removed.remembered(name);
        return last != null
                && EurekaEntry.of(last.withoutMaintenance())
                        .filter(entry -> entry.override() == EurekaStatus.OUT_OF_SERVICE)
                        .isPresent();
    }

    private static Registered known(RegistryState state, InstanceName name) {
        return find(state, name).orElseThrow(() -> Rejection.notFound(name));
    }

    private static Optional<Registered> find(RegistryState state, InstanceName name) {
        InstanceRecord record = state.catalog().instance(name);
        if (record == null) {
            return Optional.empty();
        }
        Instance instance = record.withoutMaintenance();
        return EurekaEntry.of(instance).map(entry -> new Registered(record, instance, entry));
    }
}
