// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal;

import static org.awaitility.Awaitility.await;

import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.status.ErrorStatus;
import dev.muster.support.FreePorts;
import dev.muster.v1.ClientFrame;
import dev.muster.v1.ClusterGrpc;
import dev.muster.v1.Error;
import dev.muster.v1.EventsGrpc;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.GrantLeaseResponse;
import dev.muster.v1.KeepAliveRequest;
import dev.muster.v1.KeepAliveResponse;
import dev.muster.v1.LeasesGrpc;
import dev.muster.v1.ListEventsRequest;
import dev.muster.v1.ListEventsResponse;
import dev.muster.v1.ListServicesRequest;
import dev.muster.v1.ListServicesResponse;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.LookupResponse;
import dev.muster.v1.MembersRequest;
import dev.muster.v1.MembersResponse;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.RegisterResponse;
import dev.muster.v1.RegistryGrpc;
import dev.muster.v1.RemoveMemberRequest;
import dev.muster.v1.RemoveMemberResponse;
import dev.muster.v1.RevokeLeaseRequest;
import dev.muster.v1.RevokeLeaseResponse;
import dev.muster.v1.ServerFrame;
import dev.muster.v1.SessionsGrpc;
import dev.muster.v1.StatusRequest;
import dev.muster.v1.StatusResponse;
import dev.muster.v1.TailEventsRequest;
import dev.muster.v1.TailEventsResponse;
import dev.muster.v1.WatchGrpc;
import dev.muster.v1.WatchRequest;
import dev.muster.v1.WatchResponse;
import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerTransportFilter;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** A scripted node on a real port. Tests take the streams that clients open, and define the answers to unary calls. */
public final class FakeNode implements AutoCloseable {
    public static final long TIMEOUT_SECONDS = 20;

    /** The refusal of a node that has no memory. */
    public static final Error FULL = ErrorMapper.error(dev.muster.v1.Reason.REASON_LIMIT, "no memory").toBuilder()
            .setRetryAfterMillis(1_000)
            .setTryAnotherNode(true)
            .build();

    /** As many as a real node accepts. */
    private static final int CALLS_PER_CONNECTION = 128;

    /** The number of connections that clients have opened. */
    final AtomicInteger connections = new AtomicInteger();

    public final BlockingQueue<FakeSession> sessions = new LinkedBlockingQueue<>();
    public final BlockingQueue<FakeWatch> watches = new LinkedBlockingQueue<>();
    final BlockingQueue<FakeTail> tails = new LinkedBlockingQueue<>();
    public volatile Function<ListEventsRequest, ListEventsResponse> listEvents =
            request -> ListEventsResponse.getDefaultInstance();
    public volatile Function<LookupRequest, LookupResponse> lookup = request -> {
        throw ErrorStatus.of(ErrorMapper.error(dev.muster.v1.Reason.REASON_UNAVAILABLE, "no leader"));
    };
    public volatile Function<RegisterRequest, RegisterResponse> register =
            request -> RegisterResponse.getDefaultInstance();
    public volatile Function<ListServicesRequest, ListServicesResponse> listServices =
            request -> ListServicesResponse.getDefaultInstance();
    public volatile Function<GrantLeaseRequest, GrantLeaseResponse> grantLease =
            request -> GrantLeaseResponse.getDefaultInstance();
    public volatile Function<KeepAliveRequest, KeepAliveResponse> keepAlive =
            request -> KeepAliveResponse.getDefaultInstance();
    public volatile Function<RevokeLeaseRequest, RevokeLeaseResponse> revokeLease =
            request -> RevokeLeaseResponse.getDefaultInstance();
    public volatile Function<StatusRequest, StatusResponse> status = request -> StatusResponse.getDefaultInstance();
    public volatile Function<RemoveMemberRequest, RemoveMemberResponse> removeMember =
            request -> RemoveMemberResponse.getDefaultInstance();
    public volatile Function<MembersRequest, MembersResponse> members = request -> MembersResponse.getDefaultInstance();

    private final InetAddress host;
    private final int port;
    private List<BindableService> furtherServices = List.of();
    private Server server;

    public FakeNode() {
        this(InetAddress.getLoopbackAddress());
    }

    /** Offers a further service. */
    public FakeNode(BindableService service) {
        host = InetAddress.getLoopbackAddress();
        furtherServices = List.of(service);
        server = start(FreePorts.next());
        port = server.getPort();
    }

    /** Uses another address of this machine. */
    public FakeNode(InetAddress host) {
        this.host = host;
        server = start(FreePorts.next());
        port = server.getPort();
    }

    /** Uses another address of this machine and a given port, for several nodes with the same host name. */
    public FakeNode(InetAddress host, int port) {
        this.host = host;
        this.port = port;
        server = start(port);
    }

    public int port() {
        return port;
    }

    public String address() {
        return (host instanceof Inet6Address ? "[::1]" : host.getHostAddress()) + ":" + port;
    }

    /** Returns the next session stream that a client opens. */
    public FakeSession nextSession() {
        return take(sessions, "a session's stream");
    }

    /** Returns the next watch stream that a client opens. */
    public FakeWatch nextWatch() {
        return take(watches, "a stream of views");
    }

    /** Returns the next event stream that a client opens. */
    public FakeTail nextTail() {
        return take(tails, "a feed of events");
    }

    /** Stops the server and breaks all its connections. */
    public void kill() {
        server.shutdownNow();
        try {
            server.awaitTermination();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Starts again on the same port. The event loop releases the port a moment after the server has ended, so this may
     * need several attempts.
     */
    public void restart() {
        server = await().atMost(Duration.ofSeconds(TIMEOUT_SECONDS))
                .ignoreExceptionsMatching(inUse -> inUse instanceof UncheckedIOException)
                .until(() -> start(port), Objects::nonNull);
    }

    @Override
    public void close() {
        kill();
    }

    public static <T> T take(BlockingQueue<T> queue, String what) {
        try {
            T taken = queue.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (taken == null) {
                throw new AssertionError("no " + what + " within " + TIMEOUT_SECONDS + " s");
            }
            return taken;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private Server start(int wantedPort) {
        try {
            return NettyServerBuilder.forAddress(new InetSocketAddress(host, wantedPort))
                    .addService(new Sessions())
                    .addService(new Watches())
                    .addService(new Events())
                    .addService(new Registry())
                    .addService(new Cluster())
                    .addService(new Leases())
                    .addServices(furtherServices.stream()
                            .map(BindableService::bindService)
                            .toList())
                    .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION)
                    .addTransportFilter(new ServerTransportFilter() {
                        @Override
                        public Attributes transportReady(Attributes attributes) {
                            connections.incrementAndGet();
                            return attributes;
                        }
                    })
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static <Q, R> void answer(Function<Q, R> behaviour, Q request, StreamObserver<R> out) {
        R response;
        try {
            response = behaviour.apply(request);
        } catch (StatusRuntimeException e) {
            out.onError(e);
            return;
        }
        out.onNext(response);
        out.onCompleted();
    }

    private final class Sessions extends SessionsGrpc.SessionsImplBase {
        @Override
        public StreamObserver<ClientFrame> open(StreamObserver<ServerFrame> out) {
            FakeSession stream = new FakeSession((ServerCallStreamObserver<ServerFrame>) out);
            sessions.add(stream);
            return stream;
        }
    }

    private final class Watches extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> open(StreamObserver<WatchResponse> out) {
            FakeWatch stream = new FakeWatch((ServerCallStreamObserver<WatchResponse>) out);
            watches.add(stream);
            return stream;
        }
    }

    private final class Events extends EventsGrpc.EventsImplBase {
        @Override
        public void list(ListEventsRequest request, StreamObserver<ListEventsResponse> out) {
            answer(listEvents, request, out);
        }

        @Override
        public void tail(TailEventsRequest request, StreamObserver<TailEventsResponse> out) {
            tails.add(new FakeTail(request, (ServerCallStreamObserver<TailEventsResponse>) out));
        }
    }

    private final class Registry extends RegistryGrpc.RegistryImplBase {
        @Override
        public void lookup(LookupRequest request, StreamObserver<LookupResponse> out) {
            answer(lookup, request, out);
        }

        @Override
        public void register(RegisterRequest request, StreamObserver<RegisterResponse> out) {
            answer(register, request, out);
        }

        @Override
        public void listServices(ListServicesRequest request, StreamObserver<ListServicesResponse> out) {
            answer(listServices, request, out);
        }
    }

    private final class Leases extends LeasesGrpc.LeasesImplBase {
        @Override
        public void grant(GrantLeaseRequest request, StreamObserver<GrantLeaseResponse> out) {
            answer(grantLease, request, out);
        }

        @Override
        public void keepAlive(KeepAliveRequest request, StreamObserver<KeepAliveResponse> out) {
            answer(keepAlive, request, out);
        }

        @Override
        public void revoke(RevokeLeaseRequest request, StreamObserver<RevokeLeaseResponse> out) {
            answer(revokeLease, request, out);
        }
    }

    private final class Cluster extends ClusterGrpc.ClusterImplBase {
        @Override
        public void removeMember(RemoveMemberRequest request, StreamObserver<RemoveMemberResponse> out) {
            answer(removeMember, request, out);
        }

        @Override
        public void status(StatusRequest request, StreamObserver<StatusResponse> out) {
            answer(status, request, out);
        }

        @Override
        public void members(MembersRequest request, StreamObserver<MembersResponse> out) {
            answer(members, request, out);
        }
    }
}
