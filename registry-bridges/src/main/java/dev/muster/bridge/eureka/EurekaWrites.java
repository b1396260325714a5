// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.eureka;

import com.google.gson.JsonObject;
import dev.muster.bridge.BridgeCaller;
import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.Rejection;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.GrantLeaseResponse;
import dev.muster.v1.Instance;
import dev.muster.v1.KeepAliveRequest;
import dev.muster.v1.KeepAliveResponse;
import dev.muster.v1.LeasesGrpc;
import dev.muster.v1.Metadata;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.RegisterResponse;
import dev.muster.v1.RegistryGrpc;
import dev.muster.v1.RevokeLeaseRequest;
import dev.muster.v1.RevokeLeaseResponse;
import dev.muster.v1.UpdateRequest;
import dev.muster.v1.UpdateResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Changes instances for one client of Eureka. Each instance has a lease of its own. Instances that other clients have registered
 * are unknown to it: this includes a process that has moved to another client and still has its old id. Thread-safe.
 */
final class EurekaWrites {
    private static final int DEFAULT_LEASE_SECONDS = 90;

    private final BridgeCaller caller;

    EurekaWrites(BridgeCaller caller) {
        this.caller = caller;
    }

    /** An instance that this bridge has registered. */
    private record Registered(InstanceRecord record, Instance instance, EurekaEntry entry) {}

    /** Registers an instance, or replaces it. A status that an operator has set stays. */
    CompletableFuture<RegisterResponse> register(ServiceName service, JsonObject body) {
        PostedFields posted = new PostedFields(body);
        InstanceName name = new InstanceName(service, EurekaInstance.id(posted));
        GrantLeaseRequest lease =
                GrantLeaseRequest.newBuilder().setTtlMillis(leaseMillis(posted)).build();
        // Refuses an invalid instance before anything is written.
        var unused = EurekaInstance.read(name, posted, EurekaStatus.UNKNOWN);
        return caller.call(LeasesGrpc.getGrantMethod(), lease)
                .thenCompose(granted -> caller.stateAt(granted.getHeader().getRevision())
                        .thenCompose(state -> register(name, posted, granted, find(state, name))));
    }

    private CompletableFuture<RegisterResponse> register(
            InstanceName name, PostedFields posted, GrantLeaseResponse lease, Optional<Registered> before) {
        EurekaStatus override = before.map(known -> known.entry().override()).orElse(EurekaStatus.UNKNOWN);
        RegisterRequest request = RegisterRequest.newBuilder()
                .setInstance(EurekaInstance.read(name, posted, override))
                .setLease(lease.getLease())
                .build();
        return caller.call(RegistryGrpc.getRegisterMethod(), request).whenComplete((registered, failure) -> {
            if (failure == null) {
                // Nothing is left under the former lease. If this call fails, the lease expires.
                before.ifPresent(known -> {
                    var unused = revoke(known.record().lease());
                });
            }
        });
    }

    private static int leaseMillis(PostedFields posted) {
        int seconds = posted.object("leaseInfo").number("durationInSecs").orElse(DEFAULT_LEASE_SECONDS);
        long millis = TimeUnit.SECONDS.toMillis(seconds);
        return (int) Math.max(Limits.MIN_TTL_MILLIS, Math.min(Limits.MAX_TTL_MILLIS, millis));
    }

    /**
     * Renews the lease of an instance. Fails with NOT_FOUND if the client has to register again: because the instance is unknown,
     * or because its last change has not arrived.
     */
    CompletableFuture<KeepAliveResponse> renew(InstanceName name, long lastDirty) {
        Registered known = known(caller.state(), name);
        if (lastDirty > known.entry().lastDirty()) {
            throw Rejection.notFound(name);
        }
        return renew(known);
    }

    private CompletableFuture<KeepAliveResponse> renew(Registered known) {
        KeepAliveRequest request =
                KeepAliveRequest.newBuilder().addLeases(known.record().lease()).build();
        return caller.call(LeasesGrpc.getKeepAliveMethod(), request).thenApply(renewed -> {
            if (renewed.getUnknownCount() > 0) {
                throw Rejection.notFound(known.record().key());
            }
            return renewed;
        });
    }

    /** Removes an instance by ending its lease. */
    CompletableFuture<RevokeLeaseResponse> cancel(InstanceName name) {
        return revoke(known(caller.state(), name).record().lease());
    }

    private CompletableFuture<RevokeLeaseResponse> revoke(long lease) {
        return caller.call(
                LeasesGrpc.getRevokeMethod(),
                RevokeLeaseRequest.newBuilder().setLease(lease).build());
    }

    /** Sets a status that counts instead of the reported one. */
    CompletableFuture<UpdateResponse> override(InstanceName name, EurekaStatus status) {
        return change(name, entry -> entry.withOverride(status));
    }

    /** Lets the reported status count again. {@code reported} replaces it if present. */
    CompletableFuture<UpdateResponse> endOverride(InstanceName name, Optional<String> reported) {
        return change(name, entry -> {
            EurekaEntry rest = entry.withOverride(EurekaStatus.UNKNOWN);
            return reported.isEmpty() ? rest : rest.withReported(EurekaStatus.parse(reported));
        });
    }

    /** Changes the newest version of the entry: the renewal returns the revision that contains it. */
    private CompletableFuture<UpdateResponse> change(InstanceName name, UnaryOperator<EurekaEntry> change) {
        return renew(known(caller.state(), name))
                .thenCompose(renewed -> caller.stateAt(renewed.getHeader().getRevision()))
                .thenCompose(state -> {
                    Registered known = known(state, name);
                    EurekaEntry changed = change.apply(known.entry());
                    return caller.call(
                            RegistryGrpc.getUpdateMethod(),
                            UpdateRequest.newBuilder()
                                    .setKey(name.toProto())
                                    .setExpectedModifyRevision(known.record().modifyRevision())
                                    .setStatus(changed.status().toStatus())
                                    .setMetadata(Metadata.newBuilder()
                                            .putAllEntries(known.instance().getMetadataMap())
                                            .putEntries(EurekaEntry.METADATA_NAME, changed.toMetadata()))
                                    .build());
                });
    }

    private static Registered known(RegistryState state, InstanceName name) {
        return find(state, name).orElseThrow(() -> Rejection.notFound(name));
    }

    private static Optional<Registered> find(RegistryState state, InstanceName name) {
        InstanceRecord record = state.catalog().instance(name);
        if (record == null) {
            return Optional.empty();
        }
        Instance instance = record.toInstance();
        return EurekaEntry.of(instance).map(entry -> new Registered(record, instance, entry));
    }
}
