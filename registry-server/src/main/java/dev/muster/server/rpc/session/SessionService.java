// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.session;

import com.google.protobuf.ByteString;
import dev.muster.core.event.EventRecord;
import dev.muster.encoded.v1.EncodedServerFrame;
import dev.muster.server.lease.CrashDetector;
import dev.muster.server.lease.KeepAlives;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.server.rpc.access.AccessDryRun;
import dev.muster.server.rpc.access.Caller;
import dev.muster.server.rpc.access.DenialLog;
import dev.muster.server.rpc.access.RequestRateLimiter;
import dev.muster.server.rpc.service.EncodedMarshaller;
import dev.muster.server.rpc.service.NodeInfo;
import dev.muster.server.rpc.service.OpenCalls;
import dev.muster.server.rpc.service.Reads;
import dev.muster.server.task.Platform;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.ReplacedInstance;
import dev.muster.v1.SessionsGrpc;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Serves session streams. Each carries the pipelined requests of one client process. When this node loses leadership, every
 * stream ends with the address of the new leader. Thread-safe.
 */
public final class SessionService implements BindableService, ReplicaListener, AutoCloseable {
    /** The components that a stream uses. */
    public record Dependencies(
            NodeInfo node,
            Replica replica,
            Reads reads,
            KeepAlives keepAlives,
            CrashDetector crashes,
            Platform platform,
            DenialLog denials,
            AccessDryRun dryRun,
            RequestRateLimiter rates) {}

    /**
     * The grace period before a stalled stream of an ended session is abandoned. A client that closes its session may
     * still be reading, and has to get its last results.
     */
    private static final Duration LAST_REPLIES_TIMEOUT = Duration.ofSeconds(1);

    private final Dependencies dependencies;
    private final OpenCalls<SessionHandler> streams = new OpenCalls<>();
    /** The open streams by session. A session has several until the cancellations of the abandoned ones arrive. */
    private final Map<Long, List<SessionHandler>> bySession = new ConcurrentHashMap<>();

    private final SessionHandler.Owner owner = new SessionHandler.Owner() {
        @Override
        public void subscribe(long session, SessionHandler stream) {
            bySession.merge(
                    session,
                    List.of(stream),
                    (known, added) ->
                            Stream.concat(known.stream(), added.stream()).toList());
        }

        @Override
        public void closed(long session, SessionHandler stream) {
            streams.remove(stream);
            bySession.computeIfPresent(session, (id, known) -> {
                List<SessionHandler> others =
                        known.stream().filter(other -> !other.equals(stream)).toList();
                return others.isEmpty() ? null : others;
            });
        }
    };

    public SessionService(Dependencies dependencies) {
        this.dependencies = dependencies;
    }

    /** Returns the gRPC service as the schema defines it, except that requests and results stay in encoded form. */
    @Override
    public ServerServiceDefinition bindService() {
        MethodDescriptor<ByteString, EncodedServerFrame> open = SessionsGrpc.getOpenMethod().toBuilder(
                        new EncodedMarshaller(), ProtoUtils.marshaller(EncodedServerFrame.getDefaultInstance()))
                .build();
        ServiceDescriptor service = ServiceDescriptor.newBuilder(SessionsGrpc.SERVICE_NAME)
                .setSchemaDescriptor(SessionsGrpc.getServiceDescriptor().getSchemaDescriptor())
                .addMethod(open)
                .build();
        return ServerServiceDefinition.builder(service)
                .addMethod(open, ServerCalls.asyncBidiStreamingCall(this::open))
                .build();
    }

    private StreamObserver<ByteString> open(StreamObserver<EncodedServerFrame> observer) {
        SessionHandler stream = new SessionHandler(
                dependencies, Caller.current(), (ServerCallStreamObserver<EncodedServerFrame>) observer, owner);
        streams.add(stream);
        stream.start();
        return stream;
    }

    @Override
    public void onLeadership(Leadership leadership) {
        if (!leadership.leads()) {
            dependencies.platform().executor().execute(() -> streams.forEach(SessionHandler::leadershipLost));
        }
    }

    /**
     * Notifies a process as soon as another process has taken over or deregistered one of its instances. Frees the
     * stalled streams of sessions that have ended.
     */
    @Override
    public void onEvents(List<EventRecord> events) {
        for (EventRecord event : events) {
            if (event.hasType(EventType.EVENT_TYPE_INSTANCE_FENCED)) {
                for (SessionHandler stream : bySession.getOrDefault(event.session(), List.of())) {
                    Event fenced = event.toEvent();
                    stream.replaced(ReplacedInstance.newBuilder()
                            .setKey(fenced.getKey())
                            .setIncarnation(fenced.getIncarnation())
                            .build());
                }
            } else if (event.hasType(EventType.EVENT_TYPE_INSTANCE_DEREGISTERED) && event.lease() != event.session()) {
                // The id of a session equals that of its lease.
                for (SessionHandler stream : bySession.getOrDefault(event.lease(), List.of())) {
                    stream.removed(event.toEvent().getKey());
                }
            } else if (event.hasType(EventType.EVENT_TYPE_SESSION_EXPIRED)
                    || event.hasType(EventType.EVENT_TYPE_SESSION_CLOSED)) {
                for (SessionHandler stream : bySession.getOrDefault(event.lease(), List.of())) {
                    dependencies.platform().schedule(LAST_REPLIES_TIMEOUT, stream::sessionEnded);
                }
            }
        }
    }

    /** Ends the streams of callers whose credentials are no longer valid. */
    public void checkAccess() {
        streams.forEach(SessionHandler::checkAccess);
    }

    /** Ends every stream, because the node stops. */
    @Override
    public void close() {
        streams.forEach(stream -> stream.end(ReplicaException.nodeStops().error()));
    }
}
