// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.xds;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.muster.bridge.xds.v3.AggregatedDiscoveryServiceGrpc;
import dev.muster.bridge.xds.v3.ClusterLoadAssignment;
import dev.muster.bridge.xds.v3.DiscoveryRequest;
import dev.muster.bridge.xds.v3.DiscoveryResponse;
import dev.muster.bridge.xds.v3.TypedMessage;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** One stream of a client that sends exactly the requests of a test. */
final class DiscoveryClient implements StreamObserver<DiscoveryResponse> {
    private static final int TIMEOUT_SECONDS = 10;

    private final BlockingQueue<DiscoveryResponse> responses = new LinkedBlockingQueue<>();
    private final CompletableFuture<Status> end = new CompletableFuture<>();
    private final StreamObserver<DiscoveryRequest> requests;

    DiscoveryClient(Channel channel) {
        this.requests = AggregatedDiscoveryServiceGrpc.newStub(channel).streamAggregatedResources(this);
    }

    /** Sends a request. The nonce is that of the last response that the client has processed. */
    void send(ResourceType type, String nonce, String... names) {
        send(request(type, nonce, names).build());
    }

    void send(DiscoveryRequest request) {
        requests.onNext(request);
    }

    static DiscoveryRequest.Builder request(ResourceType type, String nonce, String... names) {
        return DiscoveryRequest.newBuilder()
                .setTypeUrl(type.url())
                .setResponseNonce(nonce)
                .addAllResourceNames(List.of(names));
    }

    /** Returns the next response. */
    DiscoveryResponse next() throws InterruptedException {
        DiscoveryResponse response = responses.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        if (response == null) {
            throw new AssertionError("no response; the stream has " + end);
        }
        return response;
    }

    /** Returns the next response, which contains assignments only. */
    List<ClusterLoadAssignment> nextAssignments() throws InterruptedException {
        return assignments(next());
    }

    static List<ClusterLoadAssignment> assignments(DiscoveryResponse response) {
        List<ClusterLoadAssignment> assignments = new ArrayList<>();
        for (ByteString resource : response.getResourcesList()) {
            assignments.add(assignment(resource));
        }
        return assignments;
    }

    static ClusterLoadAssignment assignment(ByteString resource) {
        try {
            TypedMessage typed = TypedMessage.parseFrom(resource);
            if (!typed.getTypeUrl().equals(ResourceType.ASSIGNMENT.url())) {
                throw new AssertionError(typed.getTypeUrl());
            }
            return ClusterLoadAssignment.parseFrom(typed.getValue());
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    int waitingResponses() {
        return responses.size();
    }

    void complete() {
        requests.onCompleted();
    }

    /** Returns the status with which the server ends the stream. */
    Status awaitEnd() {
        return end.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    }

    @Override
    public void onNext(DiscoveryResponse response) {
        responses.add(response);
    }

    @Override
    public void onError(Throwable failure) {
        end.complete(Status.fromThrowable(failure));
    }

    @Override
    public void onCompleted() {
        end.complete(Status.OK);
    }
}
