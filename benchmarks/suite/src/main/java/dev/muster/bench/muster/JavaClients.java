// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.muster;

import dev.muster.bench.system.Clients;
import dev.muster.bench.system.Watches.Listener;
import dev.muster.client.ClientOptions;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.MusterClient;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.client.internal.GrpcClient;
import dev.muster.encoded.v1.EncodedServerFrame;
import dev.muster.v1.SessionsGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.ForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Instances of the Java client with its default settings, which only share their threads. They renew their leases and return after
 * a lost connection by themselves.
 *
 * <p>A watching client writes only its registration. Each later "write" waits until the client has received a new acknowledgement of
 * a renewal, and its view is known to be as new as the call.
 */
public final class JavaClients implements Clients {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final SharedLoop loop = new SharedLoop();
    private final Habit habit;
    private final Map<Integer, ServiceView> views = new ConcurrentHashMap<>();
    private final AtomicLongArray renewedNanos;
    private final int first;
    private final List<MusterClient> clients;
    private final AtomicReferenceArray<@Nullable Registration> registrations;
    private final AtomicInteger failedStreams = new AtomicInteger();

    /** Creates clients that know all these nodes. */
    record Factory(
            List<String> addresses,
            Habit habit,
            List<String> jars,
            @Nullable Certificates certificates) implements Clients.Factory {
        @Override
        public Clients create(int first, int count) {
            return new JavaClients(
                    addresses, Optional.ofNullable(certificates).map(Certificates::context), habit, first, count);
        }

        @Override
        public int connectionsEach() {
            return addresses.size();
        }
    }

    private JavaClients(List<String> addresses, Optional<SslContext> tls, Habit habit, int first, int count) {
        this.habit = habit;
        this.renewedNanos = new AtomicLongArray(count);
        this.first = first;
        ClientOptions options = new ClientOptions(
                addresses,
                "benchmark",
                "default",
                JAVA_TTL,
                REQUEST_TIMEOUT,
                Optional.empty(),
                true,
                Optional.empty(),
                Optional.empty());
        SplittableRandom random = new SplittableRandom();
        clients = IntStream.range(0, count)
                .mapToObj(
                        client -> new SessionStreams(failedStreams, () -> renewedNanos.set(client, System.nanoTime())))
                .<MusterClient>map(observer -> new GrpcClient(
                                options, loop, random.split(), address -> loop.connect(address, tls, observer))
                        .withCrashDetection())
                .toList();
        registrations = new AtomicReferenceArray<>(count);
    }

    @Override
    public CompletableFuture<?> write(int client) {
        Registration registration = registrations.get(client);
        if (registration != null && habit == Habit.WATCHING) {
            CompletableFuture<Void> current = new CompletableFuture<>();
            poll(client, System.nanoTime(), current);
            return current;
        }
        if (registration != null) {
            return registration.updateAsync(
                    InstanceUpdate.none().metadata(Map.of("written", Long.toString(System.nanoTime()))));
        }
        int number = first + client;
        return clients.get(client)
                .registerAsync(ServiceInstance.of(Clients.service(number), "i-" + number)
                        .endpoint("grpc", "10.0.0.1", 8080))
                .thenAccept(registered -> registrations.set(client, registered))
                .thenCompose(registered ->
                        habit == Habit.WATCHING ? view(client).ready() : CompletableFuture.completedFuture(null));
    }

    private ServiceView view(int client) {
        return views.computeIfAbsent(client, same -> clients.get(client).view(Clients.service(first + client)));
    }

    private void poll(int client, long since, CompletableFuture<Void> current) {
        if (renewedNanos.get(client) - since > 0
                && view(client).age().compareTo(Duration.ofNanos(System.nanoTime() - since)) <= 0) {
            current.complete(null);
        } else {
            loop.schedule(POLL_INTERVAL, () -> poll(client, since, current));
        }
    }

    /** The client does that by itself. */
    @Override
    public void renew(int client) {}

    @Override
    public int repeatedAttempts() {
        return failedStreams.get();
    }

    @Override
    public void close() {
        clients.parallelStream().forEach(MusterClient::close);
    }

    /** Counts the streams of sessions that end before a node has accepted them, and reports acknowledged renewals. */
    private record SessionStreams(AtomicInteger count, Runnable onRenewed) implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            ClientCall<Q, A> call = next.newCall(method, options);
            if (!method.getFullMethodName().equals(SessionsGrpc.getOpenMethod().getFullMethodName())) {
                return call;
            }
            return new ForwardingClientCall.SimpleForwardingClientCall<>(call) {
                @Override
                public void start(Listener<A> listener, Metadata headers) {
                    super.start(new Attempt<>(listener, count, onRenewed), headers);
                }
            };
        }
    }

    private static final class Attempt<A> extends ForwardingClientCallListener.SimpleForwardingClientCallListener<A> {
        private final AtomicInteger failed;
        private final Runnable onRenewed;
        private boolean accepted;

        private Attempt(ClientCall.Listener<A> listener, AtomicInteger failed, Runnable onRenewed) {
            super(listener);
            this.onRenewed = onRenewed;
            this.failed = failed;
        }

        @Override
        public void onMessage(A message) {
            accepted |= message instanceof EncodedServerFrame frame && frame.hasHello();
            if (message instanceof EncodedServerFrame frame
                    && frame.hasKeepAlive()
                    && frame.getKeepAlive().getUnknownCount() == 0) {
                onRenewed.run();
            }
            super.onMessage(message);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (!accepted) {
                failed.incrementAndGet();
            }
            super.onClose(status, trailers);
        }
    }
}
