// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.core.Quota;
import dev.muster.core.RegistryState;
import dev.muster.core.Rejection;
import dev.muster.core.hash.Fingerprint;
import dev.muster.core.validation.Validation;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.SetQuota;
import dev.muster.reserved.AutomaticKey;
import dev.muster.server.health.NodeHealth;
import dev.muster.server.memory.HeapShares;
import dev.muster.server.memory.Memory;
import dev.muster.server.memory.UseReport;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.rpc.access.Caller;
import dev.muster.v1.QuotaResponse;
import dev.muster.v1.Reason;
import dev.muster.v1.Result;
import dev.muster.v1.ServiceUse;
import dev.muster.v1.SetNamespaceQuotaRequest;
import dev.muster.v1.SetNamespaceQuotaResponse;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;

/** Shows and sets the memory quota for an operator. Runs on the leader. Thread-safe. */
record QuotaRequestHandler(Replica replica, NodeHealth health) {
    private static final int LARGEST_SERVICES = 10;

    QuotaResponse describe() {
        RegistryState state = replica.state();
        Memory memory = health.memory();
        Quota quota = state.quota();
        QuotaResponse.Builder response = QuotaResponse.newBuilder()
                .setHeader(state.header(0))
                .setQuotaBytes(quota.bytes())
                .setUsedBytes(state.usedBytes())
                .setSetByOperator(quota.byOperator())
                .setSmallestHeapBytes(memory.smallestHeapBytes())
                .addAllKinds(UseReport.kinds(state))
                .addAllNamespaces(UseReport.namespaces(state))
                .addAllPrincipals(UseReport.principals(state))
                .setStoredResultBytes(state.storedResultBytes());
        Memory.largestServices(state, LARGEST_SERVICES)
                .forEach(service -> response.addLargestServices(ServiceUse.newBuilder()
                        .setNamespace(service.namespace())
                        .setService(service.service())
                        .setInstances(service.size())
                        .setBytes(service.heapBytes())));
        return response.build();
    }

    /** Sets the quota. With 0 bytes, it is again derived from the heaps of the members. */
    CompletableFuture<Result> set(long bytes, Caller caller) {
        Memory memory = health.memory();
        if (memory.smallestHeapBytes() == 0) {
            throw ReplicaException.of(
                    Reason.REASON_UNAVAILABLE, "the heaps of the members are not known yet; try again");
        }
        SetQuota.Builder change = SetQuota.newBuilder();
        if (bytes == 0) {
            change.setBytes(memory.defaultQuota()).setSource(SetQuota.Source.SOURCE_RESET);
        } else {
            checkFits(bytes, memory.smallestHeapBytes());
            change.setBytes(bytes).setSource(SetQuota.Source.SOURCE_OPERATOR);
        }
        Command.Builder command = Command.newBuilder().setStamp(caller.stamp()).setSetQuota(change);
        if (AutomaticKey.parse(caller.requestKey()) != null) {
            // The digest, which identifies a retry, covers the requested bytes and not the computed quota, because the
            // next leader may compute another default.
            command.setRequestKey(caller.requestKey())
                    .setDigest(Fingerprint.mix(Command.SET_QUOTA_FIELD_NUMBER, bytes));
        }
        return replica.submit(command.build());
    }

    void setForNamespace(
            SetNamespaceQuotaRequest request, Writes writes, StreamObserver<SetNamespaceQuotaResponse> observer) {
        writes.execute(
                observer,
                rules -> rules.namespaceQuota(request),
                Command.newBuilder().setSetNamespaceQuota(request),
                done -> {
                    RegistryState state = replica.state();
                    return SetNamespaceQuotaResponse.newBuilder()
                            .setHeader(state.header(0))
                            .setUsedBytes(state.catalog().namespaces().of(request.getNamespace()))
                            .build();
                });
    }

    private static void checkFits(long bytes, long smallestHeap) {
        Validation.quotaBytes(bytes);
        if (bytes > HeapShares.maxQuota(smallestHeap)) {
            throw Rejection.invalid(
                    "bytes",
                    bytes,
                    "at most " + Quota.text(HeapShares.maxQuota(smallestHeap))
                            + ", a third of the smallest heap of the members; for more, restart them with a larger"
                            + " MUSTER_HEAP first");
        }
    }
}
