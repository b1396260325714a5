// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.server.rpc.access.Caller;
import dev.muster.v1.BatchRequest;
import dev.muster.v1.BatchResponse;
import dev.muster.v1.DeregisterRequest;
import dev.muster.v1.DeregisterResponse;
import dev.muster.v1.ExplainResponse;
import dev.muster.v1.ListInstancesRequest;
import dev.muster.v1.ListInstancesResponse;
import dev.muster.v1.ListServicesRequest;
import dev.muster.v1.ListServicesResponse;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.LookupResponse;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.RegisterResponse;
import dev.muster.v1.RegistryGrpc;
import dev.muster.v1.Request;
import dev.muster.v1.Result;
import dev.muster.v1.UpdateRequest;
import dev.muster.v1.UpdateResponse;
import io.grpc.stub.StreamObserver;

/** Registration and lookup of instances outside sessions. Thread-safe. */
public final class RegistryService extends RegistryGrpc.RegistryImplBase {
    private final Reads reads;
    private final Writes writes;
    private final Unary unary;

    public RegistryService(Reads reads, Writes writes, Unary unary) {
        this.reads = reads;
        this.writes = writes;
        this.unary = unary;
    }

    @Override
    public void register(RegisterRequest request, StreamObserver<RegisterResponse> observer) {
        writes.execute(observer, Request.newBuilder().setRegister(request), Result::getRegister);
    }

    @Override
    public void deregister(DeregisterRequest request, StreamObserver<DeregisterResponse> observer) {
        writes.execute(observer, Request.newBuilder().setDeregister(request), Result::getDeregister);
    }

    @Override
    public void update(UpdateRequest request, StreamObserver<UpdateResponse> observer) {
        writes.execute(observer, Request.newBuilder().setUpdate(request), Result::getUpdate);
    }

    @Override
    public void batch(BatchRequest request, StreamObserver<BatchResponse> observer) {
        writes.execute(observer, Request.newBuilder().setBatch(request), Result::getBatch);
    }

    @Override
    public void lookup(LookupRequest request, StreamObserver<LookupResponse> observer) {
        unary.read(observer, () -> reads.lookup(request, Caller.current()));
    }

    @Override
    public void explain(LookupRequest request, StreamObserver<ExplainResponse> observer) {
        unary.read(observer, () -> reads.explain(request, Caller.current()));
    }

    @Override
    public void listInstances(ListInstancesRequest request, StreamObserver<ListInstancesResponse> observer) {
        unary.read(observer, () -> reads.instances(request, Caller.current()));
    }

    @Override
    public void listServices(ListServicesRequest request, StreamObserver<ListServicesResponse> observer) {
        unary.read(observer, () -> reads.list(request, Caller.current()));
    }
}
