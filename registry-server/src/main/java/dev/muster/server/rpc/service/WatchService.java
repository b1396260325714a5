// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.response.Payload;
import dev.muster.server.replica.PartitionStreamCloser;
import dev.muster.server.rpc.access.Caller;
import dev.muster.server.rpc.access.DenialLog;
import dev.muster.v1.WatchGrpc;
import dev.muster.v1.WatchRequest;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;

/** Serves watch streams on any node. Thread-safe. */
public final class WatchService implements BindableService {
    private final NodeInfo node;
    private final ServiceDependencies backend;
    private final PartitionStreamCloser streamCloser;
    private final Timeouts timeouts;
    private final DenialLog denials;
    private final OpenCalls<WatchCall> calls = new OpenCalls<>();

    public WatchService(
            NodeInfo node,
            ServiceDependencies backend,
            PartitionStreamCloser streamCloser,
            Timeouts timeouts,
            DenialLog denials) {
        this.node = node;
        this.backend = backend;
        this.streamCloser = streamCloser;
        this.timeouts = timeouts;
        this.denials = denials;
    }

    /**
     * Returns the gRPC service as the schema defines it, except that its responses are passed to gRPC in encoded form.
     */
    @Override
    public ServerServiceDefinition bindService() {
        MethodDescriptor<WatchRequest, Payload> open = WatchGrpc.getOpenMethod().toBuilder(
                        WatchGrpc.getOpenMethod().getRequestMarshaller(), new PayloadMarshaller())
                .build();
        ServiceDescriptor service = ServiceDescriptor.newBuilder(WatchGrpc.SERVICE_NAME)
                .setSchemaDescriptor(WatchGrpc.getServiceDescriptor().getSchemaDescriptor())
                .addMethod(open)
                .build();
        return ServerServiceDefinition.builder(service)
                .addMethod(open, ServerCalls.asyncBidiStreamingCall(this::open))
                .build();
    }

    /** Ends the watches of services that their caller may not read any more. */
    public void checkAccess() {
        calls.forEach(WatchCall::checkAccess);
    }

    private StreamObserver<WatchRequest> open(StreamObserver<Payload> observer) {
        WatchCall call = new WatchCall(
                node,
                backend,
                streamCloser,
                timeouts,
                Caller.current(),
                denials,
                (ServerCallStreamObserver<Payload>) observer,
                calls::remove);
        calls.add(call);
        call.start();
        return call;
    }
}
