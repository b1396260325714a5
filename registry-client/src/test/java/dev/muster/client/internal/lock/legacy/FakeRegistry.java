// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock.legacy;

import dev.muster.client.internal.FakeWatch;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.status.ErrorStatus;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.GrantLeaseResponse;
import dev.muster.v1.Header;
import dev.muster.v1.Instance;
import dev.muster.v1.KeepAliveRequest;
import dev.muster.v1.KeepAliveResponse;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.LookupResponse;
import dev.muster.v1.Reason;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.RegisterResponse;
import dev.muster.v1.RevokeLeaseRequest;
import dev.muster.v1.RevokeLeaseResponse;
import io.grpc.StatusRuntimeException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The leases and the one lock of a cluster, with the rules of the registry. Leases do not expire. Thread-safe. */
final class FakeRegistry {
    static final long FIRST_REVISION = 4;

    private final Header epoch;
    private final Map<Long, Integer> ttlByLease = new LinkedHashMap<>();
    private long revision = FIRST_REVISION;
    private long lastIncarnation;
    private Instance holder;

    FakeRegistry(long epochId, long ordinal) {
        epoch = Header.newBuilder().setEpochId(epochId).setEpochOrdinal(ordinal).build();
    }

    static StatusRuntimeException refusal(Reason reason) {
        return ErrorStatus.of(ErrorMapper.error(reason, "refused as " + reason));
    }

    synchronized Optional<Instance> holder() {
        return Optional.ofNullable(holder);
    }

    /** The ttls of the leases that exist, in milliseconds. */
    synchronized List<Integer> ttls() {
        return List.copyOf(ttlByLease.values());
    }

    /** Removes the holder as an operator does. Its lease stays. */
    synchronized void takeAway() {
        holder = null;
        revision++;
    }

    synchronized void giveToAnotherProcess() {
        holder = null;
        long lease = grant(GrantLeaseRequest.getDefaultInstance()).getLease();
        register(RegisterRequest.newBuilder()
                .setInstance(FakeWatch.instance("holder").toBuilder().putMetadata("owner", "another process"))
                .setLease(lease)
                .build());
    }

    synchronized LookupResponse lookup(LookupRequest request) {
        return LookupResponse.newBuilder()
                .setHeader(header())
                .addAllInstances(holder().stream().toList())
                .build();
    }

    synchronized GrantLeaseResponse grant(GrantLeaseRequest request) {
        ttlByLease.put(++revision, request.getTtlMillis());
        return GrantLeaseResponse.newBuilder()
                .setHeader(header())
                .setLease(revision)
                .setTtlMillis(request.getTtlMillis())
                .build();
    }

    synchronized RegisterResponse register(RegisterRequest request) {
        if (!ttlByLease.containsKey(request.getLease())) {
            throw refusal(Reason.REASON_LEASE_UNKNOWN);
        }
        if (request.getSupersedes() != 0 && request.getSupersedes() < lastIncarnation) {
            throw refusal(Reason.REASON_FENCED);
        }
        if (request.getAbsent() && holder != null) {
            throw refusal(Reason.REASON_CONFLICT);
        }
        revision++;
        lastIncarnation = request.getSupersedes() == 0 ? revision : request.getSupersedes();
        holder = request.getInstance().toBuilder()
                .setLease(request.getLease())
                .setIncarnation(lastIncarnation)
                .setCreateRevision(
                        holder == null || request.getSupersedes() == 0 ? revision : holder.getCreateRevision())
                .build();
        return RegisterResponse.newBuilder()
                .setHeader(header())
                .setIncarnation(lastIncarnation)
                .build();
    }

    synchronized KeepAliveResponse keepAlive(KeepAliveRequest request) {
        return KeepAliveResponse.newBuilder()
                .setHeader(header())
                .addAllUnknown(request.getLeasesList().stream()
                        .filter(lease -> !ttlByLease.containsKey(lease))
                        .toList())
                .build();
    }

    synchronized RevokeLeaseResponse revoke(RevokeLeaseRequest request) {
        if (ttlByLease.remove(request.getLease()) == null) {
            throw refusal(Reason.REASON_LEASE_UNKNOWN);
        }
        revision++;
        if (holder != null && holder.getLease() == request.getLease()) {
            holder = null;
        }
        return RevokeLeaseResponse.newBuilder().setHeader(header()).build();
    }

    private Header header() {
        return epoch.toBuilder().setRevision(revision).build();
    }
}
