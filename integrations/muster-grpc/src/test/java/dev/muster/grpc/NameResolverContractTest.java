// SPDX-License-Identifier: Apache-2.0
package dev.muster.grpc;

import static dev.muster.grpc.NamedServer.answering;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.client.MusterClient;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.junit.MusterExtension;
import dev.muster.tls.authority.Subject;
import dev.muster.tls.authority.TlsFolder;
import io.grpc.ChannelCredentials;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.health.v1.HealthGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What gRPC expects of a name resolver, with a name service that is slow, silent, or changes its answers. */
@Timeout(60)
final class NameResolverContractTest {
    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    @RegisterExtension
    static final MusterExtension secondRegistry = new MusterExtension();

    private final NameServer names = new NameServer();
    private final ExecutorService lookups = Executors.newCachedThreadPool();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @AfterEach
    void close() throws Exception {
        names.close();
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
        lookups.shutdownNow();
    }

    @Test
    void theChannelHasTheNewestListWhateverLookupEndsLast() throws InterruptedException {
        names.set("slow.test", "127.0.0.1");
        names.silence("slow.test");
        Registration ended = register("ended", "slow.test");
        HealthGrpc.HealthBlockingStub orders = connect("muster:///orders");
        ManagedChannel channel = (ManagedChannel) orders.getChannel();
        channel.getState(true);
        await().until(() -> names.requests("slow.test") > 0);

        register("new", "127.0.0.1");
        ended.close();
        assertThat(answering(orders)).containsExactly("new");

        names.speak("slow.test");
        lookups.shutdown();
        assertThat(lookups.awaitTermination(10, TimeUnit.SECONDS)).isTrue();
        assertThat(answering(orders)).containsExactly("new");
    }

    @Test
    void aSilentNameServerDoesNotDelayOtherInstances() {
        names.set("known.test", "127.0.0.1");
        names.silence("silent.test");
        register("a", "silent.test");
        register("b", "known.test");
        register("c", "127.0.0.1");

        HealthGrpc.HealthBlockingStub orders = connect("muster:///orders");
        await().until(() -> answering(orders).equals(Set.of("b", "c")));
        assertThat(names.requests("silent.test")).isEqualTo(1);
    }

    @Test
    void aNameThatIsUnknownAtFirstIsLookedUpAgain() {
        register("a", "new.test");
        HealthGrpc.HealthBlockingStub orders = connect("muster:///orders");
        assertThatThrownBy(() -> answering(orders)).hasMessageContaining("no host name of an instance of orders");

        names.set("new.test", "127.0.0.1");
        await().ignoreExceptions().until(() -> answering(orders).equals(Set.of("a")));
    }

    @Test
    void aHostThatGetsAnotherAddressIsFoundThere() {
        names.set("moving.test", "127.0.0.1");
        NamedServer before = start("before", "127.0.0.1", 0);
        register("a", "moving.test", before.port());
        HealthGrpc.HealthBlockingStub orders = connect("muster:///orders");
        assertThat(answering(orders)).containsExactly("before");

        start("after", "127.0.0.2", before.port());
        names.set("moving.test", "127.0.0.2");
        before.close();
        await().ignoreExceptions().until(() -> answering(orders).equals(Set.of("after")));
    }

    @Test
    void eachAddressOfANameIsTried() {
        names.set("two.test", "127.0.0.2", "127.0.0.1");
        register("a", "two.test");
        assertThat(answering(connect("muster:///orders"))).containsExactly("a");
    }

    @Test
    void anErrorOfTheClientFailsCallsUntilItsCauseIsGone() {
        register("a", "127.0.0.1");
        AtomicBoolean mounted = new AtomicBoolean();
        use(new MusterNameResolverProvider(() -> {
            if (!mounted.get()) {
                throw new IllegalArgumentException("ca.pem is missing");
            }
            return muster.client();
        }));
        HealthGrpc.HealthBlockingStub orders = open("muster:///orders");
        assertThatThrownBy(() -> answering(orders)).hasMessageContainingAll("UNAVAILABLE", "ca.pem is missing");

        mounted.set(true);
        await().ignoreExceptions().until(() -> answering(orders).equals(Set.of("a")));
    }

    @Test
    void aChannelThatWasIdleUsesTheLastKnownListWhileTheRegistryIsDown() {
        register("a", "127.0.0.1");
        HealthGrpc.HealthBlockingStub orders = connect("muster:///orders");
        assertThat(answering(orders)).containsExactly("a");

        ((ManagedChannel) orders.getChannel()).enterIdle();
        muster.stop();
        assertThat(answering(orders)).containsExactly("a");
    }

    @Test
    void callsFailWhileNoNodeHasSentAListAndWorkAfterwards() {
        register("a", "127.0.0.1");
        muster.stop();
        MusterClient client = MusterClient.builder()
                .endpoints(muster.endpoint())
                .requestTimeout(Duration.ofMillis(200))
                .connect();
        opened.push(client);
        use(new MusterNameResolverProvider(client));
        HealthGrpc.HealthBlockingStub orders = open("muster:///orders");
        assertThatThrownBy(() -> answering(orders))
                .hasMessageContainingAll("UNAVAILABLE", "the registry has no list of orders");

        muster.restart();
        await().ignoreExceptions().until(() -> answering(orders).equals(Set.of("a")));
    }

    @Test
    void clientsOfTwoRegistriesHaveSchemesOfTheirOwn() {
        register("a", "127.0.0.1");
        int port = start("b", "127.0.0.1", 0).port();
        secondRegistry.client().register(ServiceInstance.of("orders", "b").endpoint("grpc", "127.0.0.1", port));
        use(new MusterNameResolverProvider(muster.client()));
        use(new MusterNameResolverProvider("muster-eu", secondRegistry.client()));

        assertThat(answering(open("muster:///orders"))).containsExactly("a");
        assertThat(answering(open("muster-eu:///orders"))).containsExactly("b");
        assertThatThrownBy(() -> new MusterNameResolverProvider("Muster", muster.client()))
                .hasMessageContaining("scheme: Muster (expected: ");
    }

    @Test
    void theAuthorityIsTheServiceOrTheHostOfTheInstance() {
        names.set("host.test", "127.0.0.1");
        int port = start("a", "127.0.0.1", 0).port();
        register("a", "host.test", port);

        assertThat(NamedServer.authority(connect("muster:///orders"))).isEqualTo("orders");
        assertThat(NamedServer.authority(open("muster:///orders?authority=host")))
                .isEqualTo("host.test:" + port);
    }

    @Tag("system")
    @Test
    void certificatesContainTheServiceOrTheHostOfTheInstance(@TempDir Path folder) throws IOException {
        Path files = folder.resolve("tls");
        new TlsFolder(files)
                .create(
                        List.of(Subject.node("orders", List.of("orders")), Subject.node("host", List.of("host.test"))),
                        Instant.now(),
                        Duration.ofDays(1));
        ChannelCredentials trust = TlsChannelCredentials.newBuilder()
                .trustManager(files.resolve("ca.pem").toFile())
                .build();
        names.set("host.test", "127.0.0.1");
        use(new MusterNameResolverProvider("muster", muster.client(), names));

        for (String certificate : List.of("orders", "host")) {
            NamedServer server = new NamedServer(
                    certificate,
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    TlsServerCredentials.create(
                            files.resolve(certificate + ".pem").toFile(),
                            files.resolve(certificate + "-key.pem").toFile()));
            opened.push(server);
            register(certificate, "host.test", server.port());
        }
        muster.await("orders", 2);

        assertThat(answering(connect(Grpc.newChannelBuilder("muster:///orders", trust))))
                .containsExactly("orders");
        assertThat(answering(connect(Grpc.newChannelBuilder("muster:///orders?authority=host", trust))))
                .containsExactly("host");
    }

    @ParameterizedTest
    @ValueSource(strings = {"muster_weighted", "round_robin"})
    void theServiceConfigOfTheProgramAppliesIfTheOtherOneIsOff(String policy) {
        Map<String, ?> config =
                Map.of("methodConfig", List.of(Map.of("name", List.of(Map.of()), "waitForReady", true)));
        use(new MusterNameResolverProvider(muster.client()));
        HealthGrpc.HealthBlockingStub orders = open(ManagedChannelBuilder.forTarget("muster:///orders")
                .disableServiceConfigLookUp()
                .defaultLoadBalancingPolicy(policy)
                .defaultServiceConfig(config));

        CompletableFuture<Set<String>> answer = CompletableFuture.supplyAsync(() -> answering(orders));
        ManagedChannel channel = (ManagedChannel) orders.getChannel();
        await().until(() -> channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE);
        register("a", "127.0.0.1");
        assertThat(answer.join()).containsExactly("a");
    }

    /** Connects with the name service of this test. */
    private HealthGrpc.HealthBlockingStub connect(String target) {
        use(new MusterNameResolverProvider("muster", muster.client(), names));
        return open(target);
    }

    private HealthGrpc.HealthBlockingStub open(String target) {
        return open(ManagedChannelBuilder.forTarget(target));
    }

    private HealthGrpc.HealthBlockingStub open(ManagedChannelBuilder<?> builder) {
        return connect(builder.usePlaintext());
    }

    private HealthGrpc.HealthBlockingStub connect(ManagedChannelBuilder<?> builder) {
        ManagedChannel channel = builder.offloadExecutor(lookups).build();
        opened.push(channel::shutdownNow);
        return HealthGrpc.newBlockingStub(channel);
    }

    private void use(NameResolverProvider provider) {
        NameResolverRegistry.getDefaultRegistry().register(provider);
        opened.push(() -> NameResolverRegistry.getDefaultRegistry().deregister(provider));
    }

    private Registration register(String id, String host) {
        return register(id, host, start(id, "127.0.0.1", 0).port());
    }

    private static Registration register(String id, String host, int port) {
        return muster.client().register(ServiceInstance.of("orders", id).endpoint("grpc", host, port));
    }

    private NamedServer start(String name, String address, int port) {
        NamedServer server = new NamedServer(name, address, port);
        opened.push(server);
        return server;
    }
}
