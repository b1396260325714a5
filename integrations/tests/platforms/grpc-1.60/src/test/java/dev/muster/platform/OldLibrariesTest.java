// SPDX-License-Identifier: Apache-2.0
package dev.muster.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.Endpoint;
import dev.muster.client.ServiceInstance;
import dev.muster.grpc.MusterNameResolverProvider;
import dev.muster.junit.MusterExtension;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolverRegistry;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs a program that has its own gRPC services, with libraries that are much older than those of the client. */
@Timeout(60)
final class OldLibrariesTest {
    private static final String SUBJECT = "stock";

    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    private final Deque<Runnable> cleanUp = new ArrayDeque<>();

    @BeforeEach
    void registerProvider() {
        MusterNameResolverProvider provider = new MusterNameResolverProvider(muster.client());
        NameResolverRegistry.getDefaultRegistry().register(provider);
        cleanUp.push(() -> NameResolverRegistry.getDefaultRegistry().deregister(provider));
    }

    @AfterEach
    void close() {
        cleanUp.forEach(Runnable::run);
    }

    @Test
    void theProgramHasOnlyItsOwnGrpcAndProtobuf() {
        List<String> jars = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(path -> new File(path).getName())
                .filter(name -> name.matches("(grpc|protobuf)-.*"))
                .toList();
        assertTrue(jars.contains("grpc-api-1.60.0.jar"), jars::toString);
        assertEquals(
                List.of(),
                jars.stream()
                        .filter(name -> !name.matches("grpc-.*-1\\.60\\.0\\.jar|protobuf-.*-3\\..*"))
                        .toList());
        assertThrows(ClassNotFoundException.class, () -> Class.forName("dev.muster.v1.RegistryGrpc"));
    }

    @Test
    void aServerIsRegisteredFoundAndCalled() throws IOException {
        start("o1", "127.0.0.1", 100, ServingStatus.SERVING);

        Endpoint found = muster.client().lookup("orders").instances().get(0).endpoint("grpc");
        assertEquals(ServingStatus.SERVING, call(connect(found.address())));
    }

    @Test
    void aChannelToAServiceFollowsTheWeights() throws IOException {
        start("o1", "127.0.0.1", 300, ServingStatus.SERVING);
        start("o2", "127.0.0.1", 100, ServingStatus.NOT_SERVING);
        ManagedChannel orders = connect("muster:///orders");

        Set<ServingStatus> connected = EnumSet.noneOf(ServingStatus.class);
        while (connected.size() < 2) {
            connected.add(call(orders));
        }
        List<ServingStatus> answers =
                Stream.generate(() -> call(orders)).limit(40).toList();
        assertEquals(30, Collections.frequency(answers, ServingStatus.SERVING));
    }

    @Test
    void anInstanceWhoseHostHasTwoAddressesIsCalled() throws IOException {
        assertEquals(2, InetAddress.getAllByName("two.test").length);
        start("o1", "two.test", 100, ServingStatus.SERVING);
        assertEquals(ServingStatus.SERVING, call(connect("muster:///orders")));
    }

    @Test
    void aCallOfAServiceWithoutInstancesFailsWithTheReason() {
        ManagedChannel payments = connect("muster:///payments");
        assertEquals(
                "UNAVAILABLE: no instance of payments is registered",
                assertThrows(StatusRuntimeException.class, () -> call(payments)).getMessage());
    }

    /** Starts and registers a healthy server. Callers recognize it by its answer for a part of it. */
    private void start(String id, String host, int weight, ServingStatus answer) throws IOException {
        HealthStatusManager health = new HealthStatusManager();
        health.setStatus(SUBJECT, answer);
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(health.getHealthService())
                .build()
                .start();
        cleanUp.push(server::shutdownNow);
        muster.client()
                .register(ServiceInstance.of("orders", id)
                        .endpoint("grpc", host, server.getPort())
                        .weight(weight));
    }

    private ManagedChannel connect(String target) {
        ManagedChannel channel =
                ManagedChannelBuilder.forTarget(target).usePlaintext().build();
        cleanUp.push(channel::shutdownNow);
        return channel;
    }

    private static ServingStatus call(ManagedChannel channel) {
        return HealthGrpc.newBlockingStub(channel)
                .withDeadlineAfter(10, TimeUnit.SECONDS)
                .check(HealthCheckRequest.newBuilder().setService(SUBJECT).build())
                .getStatus();
    }
}
