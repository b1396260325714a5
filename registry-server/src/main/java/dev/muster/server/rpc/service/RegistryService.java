// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.response.Payload;
import dev.muster.server.rpc.access.Caller;
import dev.muster.v1.BatchRequest;
import dev.muster.v1.BatchResponse;
import dev.muster.v1.DeregisterRequest;
import dev.muster.v1.DeregisterResponse;
import dev.muster.v1.ListInstancesRequest;
import dev.muster.v1.ListInstancesResponse;
import dev.muster.v1.ListServicesRequest;
import dev.muster.v1.ListServicesResponse;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.RegisterResponse;
import dev.muster.v1.RegistryGrpc;
import dev.muster.v1.Request;
import dev.muster.v1.Result;
import dev.muster.v1.UpdateRequest;
import dev.muster.v1.UpdateResponse;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Registration and lookup of instances outside sessions. Thread-safe. */
public final class RegistryService implements RegistryGrpc.AsyncService, BindableService {
    private final Reads reads;
    private final Writes writes;
    private final UnaryCallCompleter unary;
    private final UnaryCallCompleter explanations;

    /** {@code explanations} completes the calls of Explain, whose answers take long to encode. */
    public RegistryService(Reads reads, Writes writes, UnaryCallCompleter unary, UnaryCallCompleter explanations) {
        this.explanations = explanations;
        this.reads = reads;
        this.writes = writes;
        this.unary = unary;
    }

    /**
     * Returns the gRPC service as the schema defines it, except that the responses of Lookup and Explain are encoded
     * directly from the state, without a copy in the heap.
     */
    @Override
    public ServerServiceDefinition bindService() {
        Map<String, ServerMethodDefinition<?, ?>> methods = new LinkedHashMap<>();
        RegistryGrpc.bindService(this)
                .getMethods()
                .forEach(method -> methods.put(method.getMethodDescriptor().getFullMethodName(), method));
        Stream.of(
                        list(RegistryGrpc.getLookupMethod(), unary, reads::lookup),
                        list(RegistryGrpc.getExplainMethod(), explanations, reads::explain))
                .forEach(method -> methods.put(method.getMethodDescriptor().getFullMethodName(), method));
        ServiceDescriptor.Builder schema = ServiceDescriptor.newBuilder(RegistryGrpc.SERVICE_NAME)
                .setSchemaDescriptor(RegistryGrpc.getServiceDescriptor().getSchemaDescriptor());
        methods.values().forEach(method -> schema.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(schema.build());
        methods.values().forEach(service::addMethod);
        return service.build();
    }

    private static ServerMethodDefinition<LookupRequest, Payload> list(
            MethodDescriptor<LookupRequest, ?> method,
            UnaryCallCompleter calls,
            BiFunction<LookupRequest, Caller, CompletableFuture<Payload>> answer) {
        return ServerMethodDefinition.create(
                method.toBuilder(method.getRequestMarshaller(), new PayloadMarshaller())
                        .build(),
                ServerCalls.asyncUnaryCall(
                        (request, observer) -> calls.read(observer, () -> answer.apply(request, Caller.current()))));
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
    public void listInstances(ListInstancesRequest request, StreamObserver<ListInstancesResponse> observer) {
        unary.read(observer, () -> reads.instances(request, Caller.current()));
    }

    @Override
    public void listServices(ListServicesRequest request, StreamObserver<ListServicesResponse> observer) {
        unary.read(observer, () -> reads.list(request, Caller.current()));
    }
}
