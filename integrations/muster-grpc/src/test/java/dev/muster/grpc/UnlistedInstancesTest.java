// SPDX-License-Identifier: Apache-2.0
package dev.muster.grpc;

import static dev.muster.grpc.NamedServer.answering;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.MaintenanceScope;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.junit.MusterExtension;
import dev.muster.support.PortBlock;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolverRegistry;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A channel calls an instance exactly while the registry lists it as serving, and leaves a zone in which it has no connection. */
@Timeout(60)
final class UnlistedInstancesTest {
    private static final InstanceKey KEY = InstanceKey.of("orders", "a");
    private static final List<String> POLICIES = List.of("muster_weighted", "round_robin", "pick_first");

    /** Each test has its own registry, because direct writes and maintenance outlast the session of a test. */
    @RegisterExtension
    final MusterExtension muster = new MusterExtension();

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    /** The ways in which a service loses its last destination. The server keeps running in each. */
    enum Departure {
        REMOVED(client -> client.writeDirect(Change.deregister(KEY))),
        DRAINING(client ->
                client.writeDirect(Change.update(KEY, InstanceUpdate.none().status(InstanceStatus.DRAINING)))),
        WEIGHT_ZERO(client ->
                client.writeDirect(Change.update(KEY, InstanceUpdate.none().weight(0)))),
        MAINTENANCE(client -> client.maintenance().start(MaintenanceScope.instance(KEY), "migration"));

        @SuppressWarnings("ImmutableEnumChecker") // Justification: the functions have no state.
        private final Consumer<MusterClient> change;

        Departure(Consumer<MusterClient> change) {
            this.change = change;
        }
    }

    @BeforeEach
    void registerProvider() {
        MusterNameResolverProvider provider = new MusterNameResolverProvider(muster.client());
        NameResolverRegistry.getDefaultRegistry().register(provider);
        opened.push(() -> NameResolverRegistry.getDefaultRegistry().deregister(provider));
    }

    @AfterEach
    void close() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void lastInstanceGetsNoCallAfterItHasLeftWithAnyPolicy(Departure departure) {
        register("a", "", start("a", 0).port());
        List<HealthGrpc.HealthBlockingStub> callers = Stream.concat(
                        Stream.of(connect("muster:///orders")),
                        POLICIES.stream().map(this::connectWith))
                .toList();
        callers.forEach(orders -> assertThat(answering(orders)).containsExactly("a"));

        departure.change.accept(muster.client());

        await().untilAsserted(() -> callers.forEach(
                orders -> assertThatThrownBy(() -> answering(orders)).hasMessageContaining("UNAVAILABLE")));
        await().untilAsserted(() ->
                assertThatThrownBy(() -> answering(callers.get(0))).hasMessageContaining(" of orders "));

        register("b", "", start("b", 0).port());
        await().ignoreExceptions()
                .until(() ->
                        callers.stream().allMatch(orders -> answering(orders).equals(Set.of("b"))));
    }

    @Test
    void runningCallFinishesAfterItsInstanceHasLeft() {
        NamedServer server = start("a", 0);
        register("a", "", server.port());
        HealthGrpc.HealthBlockingStub orders = connect("muster:///orders");
        Iterator<HealthCheckResponse> running = orders.watch(HealthCheckRequest.newBuilder()
                .setService(NamedServer.LONG_CALL)
                .build());
        assertThat(running.next().getStatus()).isEqualTo(ServingStatus.SERVING);

        Departure.REMOVED.change.accept(muster.client());
        await().untilAsserted(() -> assertThatThrownBy(() -> answering(orders)).hasMessageContaining("no instance"));
        server.finishLongCalls();

        assertThat(running).toIterable().hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "successor"})
    void newProcessAtAListedAddressGetsCallsWithoutABackoff(String id) {
        int port = listDeadInstance("");
        HealthGrpc.HealthBlockingStub orders = connect("muster:///orders");
        assertThatThrownBy(() -> answering(orders)).hasMessageContaining("UNAVAILABLE");

        // The new process accepts connections, but does not answer yet. During a backoff, the channel would stay in
        // TRANSIENT_FAILURE.
        listenWithoutAnswering(port);
        muster.client().register(ServiceInstance.of("orders", id).endpoint("grpc", "127.0.0.1", port));

        await().atMost(Duration.ofSeconds(10)).until(() -> state(orders) == ConnectivityState.CONNECTING);
    }

    @Test
    void otherZonesServeWhileThePreferredOneRefusesConnections() {
        int near = listDeadInstance("eu-1");
        register("far", "eu-2", start("far", 0).port());
        muster.await("orders", 2);
        HealthGrpc.HealthBlockingStub orders = connect("muster:///orders?zone=eu-1");

        assertThat(answering(orders)).containsExactly("far");

        start("near", near);
        await().until(() -> answering(orders).equals(Set.of("near")));
    }

    @Test
    void otherZonesServeWhileThePreferredOneIsSilent() {
        register("a", "eu-1", listenWithoutAnswering(0));
        register("far", "eu-2", start("far", 0).port());
        muster.await("orders", 2);
        HealthGrpc.HealthBlockingStub orders = connect("muster:///orders?zone=eu-1");

        assertThat(answering(orders)).containsExactly("far");

        register("farther", "eu-3", start("farther", 0).port());
        muster.client().writeDirect(Change.deregister(InstanceKey.of("orders", "far")));
        await().until(() -> answering(orders).equals(Set.of("farther")));
    }

    @Test
    void policiesOfGrpcStayInThePreferredZone() {
        register("a", "eu-1", start("near", 0).port());
        register("far", "eu-2", start("far", 0).port());
        muster.await("orders", 2);

        assertThat(answering(connect(ManagedChannelBuilder.forTarget("muster:///orders?zone=eu-1")
                        .disableServiceConfigLookUp()
                        .defaultLoadBalancingPolicy("round_robin"))))
                .containsExactly("near");
    }

    /** Registers the instance {@code a} at a port that refuses connections, and returns that port. */
    private int listDeadInstance(String zone) {
        PortBlock ports = PortBlock.reserve(1);
        opened.push(ports);
        register("a", zone, ports.port(0));
        return ports.port(0);
    }

    /** Returns a port at which the kernel completes connections that nobody reads. */
    private int listenWithoutAnswering(int port) {
        try {
            ServerSocket socket = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
            opened.push(socket);
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ConnectivityState state(HealthGrpc.HealthBlockingStub stub) {
        return ((ManagedChannel) stub.getChannel()).getState(false);
    }

    private HealthGrpc.HealthBlockingStub connectWith(String policy) {
        return connect(ManagedChannelBuilder.forTarget("muster:///orders")
                .disableServiceConfigLookUp()
                .defaultLoadBalancingPolicy(policy));
    }

    private HealthGrpc.HealthBlockingStub connect(String target) {
        return connect(ManagedChannelBuilder.forTarget(target));
    }

    private HealthGrpc.HealthBlockingStub connect(ManagedChannelBuilder<?> builder) {
        ManagedChannel channel = builder.usePlaintext().build();
        opened.push(channel::shutdownNow);
        return HealthGrpc.newBlockingStub(channel);
    }

    private void register(String id, String zone, int port) {
        muster.client()
                .writeDirect(Change.register(ServiceInstance.of("orders", id)
                        .endpoint("grpc", "127.0.0.1", port)
                        .zone(zone)));
    }

    private NamedServer start(String name, int port) {
        NamedServer server = new NamedServer(name, "127.0.0.1", port);
        opened.push(server);
        return server;
    }
}
