// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import dev.muster.encoded.v1.EncodedServerFrame;
import dev.muster.internal.v1.ReportDisconnectRequest;
import dev.muster.server.lease.CrashDetector;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Replica;
import dev.muster.server.rpc.access.Caller;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells the leader when the client's side closes the connection of a session without ending its stream. Only the node that has this
 * connection can know that: the end of a forwarded stream says nothing about the client. Thread-safe.
 */
public final class DisconnectReporter implements ServerInterceptor {
    /** The call attribute that tells whether the client's side has closed the connection. */
    public static final Attributes.Key<BooleanSupplier> CLOSED_BY_CLIENT = Attributes.Key.create("closed-by-client");

    /**
     * The maximum number of reports in flight. Further ones are dropped, because the leader already treats this many as
     * a burst.
     */
    private static final int MAX_UNANSWERED = 64;

    private final Replica replica;
    private final CrashDetector detector;
    private final BiFunction<String, ReportDisconnectRequest, CompletableFuture<?>> peers;
    private final Semaphore unanswered = new Semaphore(MAX_UNANSWERED);

    /** {@code peers} sends a report to the node with an address. */
    public DisconnectReporter(
            Replica replica,
            CrashDetector detector,
            BiFunction<String, ReportDisconnectRequest, CompletableFuture<?>> peers) {
        this.replica = replica;
        this.detector = detector;
        this.peers = peers;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        BooleanSupplier closedByClient = call.getAttributes().get(CLOSED_BY_CLIENT);
        if (closedByClient == null || Caller.current().forwarded()) {
            return next.startCall(call, headers);
        }
        ObservedStream<Q, R> stream = new ObservedStream<>(call);
        return new SimpleForwardingServerCallListener<>(next.startCall(stream, headers)) {
            @Override
            public void onCancel() {
                ReportDisconnectRequest report = stream.report;
                if (report != null && closedByClient.getAsBoolean()) {
                    // Sends in the root context, because the context of the call is already cancelled.
                    Context.ROOT.run(() -> send(report));
                }
                super.onCancel();
            }
        };
    }

    /**
     * Sends the report to the leader without retries. If the report is lost, the session still ends when its lease
     * expires.
     */
    private void send(ReportDisconnectRequest report) {
        Leadership leadership = replica.leadership();
        if (leadership.leads()) {
            detector.onDisconnect(report);
        } else if (!leadership.leaderAddress().isEmpty() && unanswered.tryAcquire()) {
            var _ = peers.apply(leadership.leaderAddress(), report)
                    .whenComplete((answer, failure) -> unanswered.release());
        }
    }

    private static final class ObservedStream<Q, R> extends SimpleForwardingServerCall<Q, R> {
        /** The report to send on a disconnect. Set from the hello frame until the registry ends the stream. */
        private volatile @Nullable ReportDisconnectRequest report;

        ObservedStream(ServerCall<Q, R> call) {
            super(call);
        }

        @Override
        public void sendMessage(R message) {
            if (message instanceof EncodedServerFrame frame && frame.hasHello()) {
                report = ReportDisconnectRequest.newBuilder()
                        .setSession(frame.getHello().getSession())
                        .setGeneration(frame.getHello().getGeneration())
                        .setTerm(frame.getHello().getTerm())
                        .build();
            }
            super.sendMessage(message);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            // Keeps the report if the client has closed the connection. That also cancels the forwarded call to the
            // leader, whose end
            // can close this call before onCancel runs.
            BooleanSupplier closedByClient = getAttributes().get(CLOSED_BY_CLIENT);
            if (closedByClient == null || !closedByClient.getAsBoolean()) {
                report = null;
            }
            super.close(status, trailers);
        }
    }
}
