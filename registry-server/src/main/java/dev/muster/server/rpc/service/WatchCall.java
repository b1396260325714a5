// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.core.RegistryState;
import dev.muster.core.Rejection;
import dev.muster.core.access.AccessControl;
import dev.muster.core.name.ServiceName;
import dev.muster.core.validation.Validation;
import dev.muster.response.Payload;
import dev.muster.server.replica.ClusterIdGuard;
import dev.muster.server.replica.PartitionStreamCloser;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.Statuses;
import dev.muster.server.rpc.access.Caller;
import dev.muster.server.rpc.access.DenialLog;
import dev.muster.server.watch.WatchHub;
import dev.muster.server.watch.WatchSink;
import dev.muster.server.watch.WatchSubscriptions;
import dev.muster.status.ErrorStatus;
import dev.muster.v1.Error;
import dev.muster.v1.Reason;
import dev.muster.v1.Subscribe;
import dev.muster.v1.WatchHello;
import dev.muster.v1.WatchHelloReply;
import dev.muster.v1.WatchRequest;
import dev.muster.v1.WatchResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects a watch stream to its gRPC call. It requests the next message only when the previous one is done and the client
 * reads, so requests never queue up.
 */
final class WatchCall implements StreamObserver<WatchRequest>, WatchSink {
    /** The first lists of a stream should be based on a state that is at most this old. */
    private static final long RECENT_MILLIS = 2_000;
    /** After this time the client receives its lists regardless of their age. */
    private static final Duration FRESHNESS_TIMEOUT = Duration.ofMillis(200);

    private final NodeInfo node;
    private final ServiceDependencies backend;
    private final Timeouts timeouts;
    private final Caller caller;
    private final DenialLog denials;
    private final ServerCallStreamObserver<Payload> client;
    private final Consumer<WatchCall> onEnd;
    private final WatchSubscriptions stream;
    private final PartitionStreamCloser.Stay stay;
    private boolean greeted;

    /**
     * The rules with which all watches were last checked, for the principal {@link #checkedIdentity}. Both are guarded
     * by this object.
     */
    private @Nullable AccessControl checkedRules;

    private String checkedIdentity = "";

    WatchCall(
            NodeInfo node,
            ServiceDependencies backend,
            PartitionStreamCloser streamCloser,
            Timeouts timeouts,
            Caller caller,
            DenialLog denials,
            ServerCallStreamObserver<Payload> client,
            Consumer<WatchCall> onEnd) {
        this.node = node;
        this.backend = backend;
        this.timeouts = timeouts;
        this.caller = caller;
        this.denials = denials;
        this.client = client;
        this.onEnd = onEnd;
        this.stream = backend.watches().open(this);
        this.stay = streamCloser.add(stream::end);
    }

    void start() {
        client.disableAutoRequest();
        client.setOnReadyHandler(stream::ready);
        client.setOnCancelHandler(this::close);
        client.setOnCloseHandler(this::close);
        client.request(1);
    }

    /** Ends the watches of services that the caller may not read any more, and the stream if it may read nothing. */
    synchronized void checkAccess() {
        try {
            AccessControl rules = backend.replica().state().access();
            String identity = caller.identity();
            caller.checkPermission(rules, WatchRequest.getDefaultInstance());
            // Rechecks the watches only after a change, so that the periodic check does not occupy the loop that sends
            // all frames.
            if (!rules.equals(checkedRules) || !identity.equals(checkedIdentity)) {
                checkedRules = rules;
                checkedIdentity = identity;
                stream.endDeniedWatches();
            }
        } catch (Rejection | ReplicaException denied) {
            stream.end(Statuses.error(denied));
        }
    }

    @Override
    public Optional<Error> denial(ServiceName service) {
        WatchRequest request = WatchRequest.newBuilder()
                .setSubscribe(
                        Subscribe.newBuilder().setNamespace(service.namespace()).setService(service.service()))
                .build();
        try {
            caller.checkPermission(backend.replica().state().access(), request);
            return Optional.empty();
        } catch (Rejection | ReplicaException denied) {
            Error error = Statuses.error(denied);
            denials.add(caller.address(), error);
            return Optional.of(error);
        }
    }

    private void close() {
        stay.remove();
        stream.close();
        onEnd.accept(this);
    }

    @Override
    public void onNext(WatchRequest request) {
        try {
            take(request);
        } catch (Rejection refusal) {
            stream.end(refusal.error());
        }
    }

    @Override
    public void onError(Throwable cancelled) {
        close();
    }

    @Override
    public void onCompleted() {
        stream.complete();
    }

    @Override
    public boolean isReady() {
        return client.isReady();
    }

    @Override
    public void send(Payload frame) {
        client.onNext(frame);
    }

    @Override
    public void takeNext() {
        client.request(1);
    }

    @Override
    public void complete() {
        client.onCompleted();
    }

    @Override
    public void fail(Error error) {
        client.onError(ErrorStatus.of(error));
    }

    private void take(WatchRequest request) {
        boolean hello = request.getRequestCase() == WatchRequest.RequestCase.HELLO;
        if (hello == greeted) {
            throw Rejection.invalid("hello", hello, "in the first request, and only there");
        }
        switch (request.getRequestCase()) {
            case HELLO -> greet(request.getHello());
            case SUBSCRIBE -> stream.subscribe(request.getSubscribe());
            case UNSUBSCRIBE -> stream.unsubscribe(request.getUnsubscribe().getWatch());
            case REQUEST_NOT_SET -> throw Rejection.invalid("request", "", "hello, subscribe or unsubscribe");
        }
    }

    private void greet(WatchHello hello) {
        Validation.clientName(hello.getClientName());
        RegistryState state = backend.replica().state();
        if (!hello.getClusterId().isEmpty() && !hello.getClusterId().equals(state.clusterId())) {
            ClusterIdGuard.check(state.clusterId());
            throw Rejection.of(
                    Reason.REASON_WRONG_CLUSTER, "cluster_id: another cluster than this one, " + state.clusterId());
        }
        greeted = true;
        // Refreshes the age that the lists report. On a node without other watches it is unknown until a read barrier
        // has succeeded.
        var _ = timeouts.limit(backend.freshness().within(RECENT_MILLIS), FRESHNESS_TIMEOUT)
                .whenComplete((fresh, unknownAge) -> stream.greet(hello()));
    }

    private WatchResponse hello() {
        long age = backend.freshness().ageMillis();
        RegistryState state = backend.replica().state();
        return WatchResponse.newBuilder()
                .setHello(WatchHelloReply.newBuilder()
                        .setHeader(state.header(age))
                        .setClusterId(state.clusterId())
                        .setNode(node.node())
                        .setVersion(node.version())
                        .setProgressMillis(Math.toIntExact(WatchHub.PROGRESS_INTERVAL.toMillis()))
                        .setFeatureLevel(state.featureLevel()))
                .build();
    }
}
