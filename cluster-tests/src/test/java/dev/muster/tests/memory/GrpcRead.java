// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.muster.bridge.xds.v3.AggregatedDiscoveryServiceGrpc;
import dev.muster.bridge.xds.v3.DiscoveryRequest;
import dev.muster.core.access.RequestDefinitions;
import dev.muster.status.ErrorStatus;
import dev.muster.testing.TestNode;
import dev.muster.testing.history.Operation.Outcome;
import dev.muster.tests.RawNode;
import dev.muster.tests.memory.Read.Call;
import dev.muster.v1.ClientFrame;
import dev.muster.v1.ClientHello;
import dev.muster.v1.ClusterGrpc;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.PreviewMaintenanceRequest;
import dev.muster.v1.Reason;
import dev.muster.v1.Request;
import dev.muster.v1.Subscribe;
import dev.muster.v1.WatchHello;
import dev.muster.v1.WatchRequest;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A call of the client port, on a connection of its own.
 *
 * @param messages the number of messages up to the first list of an endless stream; 0 if the call ends by itself
 */
record GrpcRead(String method, List<Message> requests, int messages) implements Read {
    private static final String API = "muster.v1.";
    private static final Set<Status.Code> REFUSALS = Set.of(Status.Code.RESOURCE_EXHAUSTED, Status.Code.UNAVAILABLE);

    /** Asks the node for its services. A new stream fails the test until it is described here. */
    static List<Read> all(TestNode node, String service, String keyspace) throws Exception {
        List<Read> reads = new ArrayList<>();
        for (ServiceDescriptor each : services(node)) {
            for (MethodDescriptor<?, ?> method : each.getMethods()) {
                of(method, service, keyspace).ifPresent(reads::add);
            }
        }
        reads.add(new GrpcRead(
                AggregatedDiscoveryServiceGrpc.getStreamAggregatedResourcesMethod()
                        .getFullMethodName(),
                List.of(DiscoveryRequest.newBuilder()
                        .setTypeUrl("type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment")
                        .addResourceNames(service)
                        .build()),
                1));
        return reads;
    }

    private static List<ServiceDescriptor> services(TestNode node) throws Exception {
        try (RawNode raw = RawNode.at(node.endpoint())) {
            var reflection =
                    ServerReflectionGrpc.newBlockingV2Stub(raw.channel()).serverReflectionInfo();
            reflection.write(
                    ServerReflectionRequest.newBuilder().setListServices("").build());
            List<ServiceDescriptor> services = new ArrayList<>();
            for (var service : reflection.read().getListServicesResponse().getServiceList()) {
                if (service.getName().startsWith(API)) {
                    services.add((ServiceDescriptor) Class.forName("dev." + service.getName() + "Grpc")
                            .getMethod("getServiceDescriptor")
                            .invoke(null));
                }
            }
            assertThat(services).isNotEmpty();
            return services;
        }
    }

    private static Optional<Read> of(MethodDescriptor<?, ?> method, String service, String keyspace) {
        String name = method.getFullMethodName();
        Message empty = (Message)
                Objects.requireNonNull(((PrototypeMarshaller<?>) method.getRequestMarshaller()).getMessagePrototype());
        if (method.getType() == MethodDescriptor.MethodType.UNARY) {
            boolean isWrite =
                    RequestDefinitions.of(empty.getDescriptorForType()).leaderOnly() && !name.endsWith("/List");
            Message.Builder request = empty.toBuilder();
            Map.of("service", service, "keyspace", keyspace, "page_size", 1_000).forEach((field, value) -> {
                FieldDescriptor known = empty.getDescriptorForType().findFieldByName(field);
                if (known != null && !(field.equals("service") && name.matches(".*/List(Services|Losses)"))) {
                    request.setField(known, value);
                }
            });
            if (request instanceof PreviewMaintenanceRequest.Builder preview) {
                preview.getScopeBuilder().setService(service);
            }
            return isWrite ? Optional.empty() : Optional.of(new GrpcRead(name, List.of(request.build()), 0));
        }
        return Optional.of(
                switch (name.substring(API.length())) {
                    case "Backups/Save" -> new GrpcRead(name, List.of(empty), 0);
                    case "Backups/Follow", "Events/Tail" -> new GrpcRead(name, List.of(empty), 1);
                    case "Watch/Open" ->
                        new GrpcRead(
                                name,
                                List.of(
                                        WatchRequest.newBuilder()
                                                .setHello(
                                                        WatchHello.newBuilder().setClientName("reader"))
                                                .build(),
                                        WatchRequest.newBuilder()
                                                .setSubscribe(Subscribe.newBuilder()
                                                        .setWatch(1)
                                                        .setService(service))
                                                .build()),
                                2);
                    case "Sessions/Open" ->
                        new GrpcRead(
                                name,
                                List.of(ClientFrame.newBuilder()
                                        .setHello(ClientHello.newBuilder()
                                                .setClientName("reader")
                                                .setTtlMillis(10_000))
                                        .addRequests(Request.newBuilder()
                                                .setCorrelation(1)
                                                .setLookup(LookupRequest.newBuilder()
                                                        .setService(service)))
                                        .build()),
                                2);
                    default -> throw new AssertionError("describe how to read " + name);
                });
    }

    @Override
    public String toString() {
        return method;
    }

    @Override
    public Call start(TestNode node) {
        return start(node, 1 << 20);
    }

    /** The transport takes a window of the answer, although the call reads nothing. */
    Call start(TestNode node, int windowBytes) {
        return new GrpcCall(NettyChannelBuilder.forTarget(node.endpoint())
                .usePlaintext()
                .flowControlWindow(windowBytes)
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build());
    }

    private final class GrpcCall extends ClientCall.Listener<Message> implements Call {
        private final ManagedChannel channel;
        private final ClientCall<Message, Message> call;
        private final CompletableFuture<Void> begun = new CompletableFuture<>();
        private final CompletableFuture<Status> ended = new CompletableFuture<>();
        private int received;

        GrpcCall(ManagedChannel channel) {
            this.channel = channel;
            this.call = channel.newCall(
                    MethodDescriptor.newBuilder(new Discarding(), new Discarding())
                            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                            .setFullMethodName(method)
                            .build(),
                    CallOptions.DEFAULT.withDeadlineAfter(2, TimeUnit.MINUTES));
            call.start(this, new Metadata());
            requests.forEach(call::sendMessage);
            if (!method.matches(".*/(Open|Stream.*)")) {
                call.halfClose();
            }
        }

        @Override
        public void onHeaders(Metadata headers) {
            begun.complete(null);
        }

        @Override
        public void onMessage(Message message) {
            if (++received == messages) {
                ended.complete(Status.OK);
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            begun.complete(null);
            // Only the leader confirms its term. That a follower says so is its whole answer.
            boolean needsLeader = method.equals(ClusterGrpc.getConfirmMethod().getFullMethodName())
                    && ErrorStatus.error(status.asRuntimeException(trailers))
                            .filter(error -> error.getReason() == Reason.REASON_NOT_LEADER)
                            .isPresent();
            ended.complete(needsLeader ? Status.OK : status);
        }

        @Override
        public void awaitBeginning() {
            begun.join();
        }

        @Override
        public Outcome finish() {
            call.request(Integer.MAX_VALUE);
            Status status = ended.join();
            if (REFUSALS.contains(status.getCode())) {
                return Outcome.REFUSED;
            }
            assertThat(status.getCode()).as(method + ": " + status).isEqualTo(Status.Code.OK);
            return Outcome.COMPLETE;
        }

        @Override
        public void close() {
            channel.shutdownNow();
        }
    }

    /** Parsing the largest answers would take more memory than a test has. */
    private static final class Discarding implements MethodDescriptor.Marshaller<Message> {
        @Override
        public InputStream stream(Message message) {
            return message.toByteString().newInput();
        }

        @Override
        public Message parse(InputStream encoded) {
            return Empty.getDefaultInstance();
        }
    }
}
