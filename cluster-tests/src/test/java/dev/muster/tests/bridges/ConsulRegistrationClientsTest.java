// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.bridges;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.InstanceStatus;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.support.Child;
import dev.muster.support.Jvm;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.Release;
import dev.muster.testing.TcpProxy;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Applications that register themselves in Consul, without any change. Each has a loopback address as its host, and reaches another
 * node through a proxy that connects from this address.
 */
@ClusterTest(
        embedded = true,
        settings = {"consul=on", "consul.registration=on"})
@Tag("system")
final class ConsulRegistrationClientsTest {
    private static final int HTTP_PORT_OFFSET = 2;
    private static final Path MICRONAUT = Path.of("..", "integrations", "tests", "bridge-micronaut-client", "target");
    /** Micronaut adds 10 s to the interval of its heartbeats. */
    private static final Duration TTL = Duration.ofSeconds(11);

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @Test
    @Timeout(value = 340, unit = TimeUnit.SECONDS)
    void theyFindEachOtherAndAreListedAgainAfterAPauseAndARestartOfAllNodes(TestCluster cluster) throws IOException {
        MusterClient muster = cluster.client();
        muster.register(ServiceInstance.of("web", "w1").endpoint("http", "10.0.0.6", 80));
        muster.register(ServiceInstance.of("web", "w2").endpoint("http", "web.invalid", 80));
        int port = cluster.sparePort();
        List<ForeignProgram> programs = List.of(
                startSpring(cluster, 1, "127.0.0.2", port, false),
                startSpring(cluster, 2, "127.0.0.3", port, true),
                startMicronaut(cluster, 3, "127.0.0.4", port));
        List<String> all = List.of(
                "orders/127.0.0.2:" + port,
                "orders/127.0.0.3:" + port,
                "billing/127.0.0.4:" + port,
                "web/10.0.0.6:80",
                "web/web.invalid:80");
        programs.forEach(program -> program.awaitKnown(all));
        assertThat(muster.lookup("orders").instances())
                .extracting(ServiceInstance::id)
                .containsExactly("orders-" + port + "@127.0.0.2", "orders-" + port + "@127.0.0.3");

        List<ForeignProgram> paused = programs.subList(1, 3);
        long pauseEnd = System.nanoTime() + TTL.multipliedBy(2).toNanos();
        paused.forEach(ForeignProgram::pause);
        try {
            awaitStatuses(muster, InstanceStatus.UP, InstanceStatus.DOWN, InstanceStatus.DOWN);
            programs.get(0).awaitForgotten(all.get(1), List.of(all.get(0)));
            programs.get(0).awaitForgotten(all.get(2), List.of(all.get(0)));
            await().atMost(TIMEOUT).until(() -> System.nanoTime() > pauseEnd);
        } finally {
            paused.forEach(ForeignProgram::resume);
        }
        awaitStatuses(muster, InstanceStatus.UP, InstanceStatus.UP, InstanceStatus.UP);
        programs.forEach(program -> program.awaitKnown(all));

        cluster.nodes().forEach(TestNode::kill);
        programs.forEach(program -> program.awaitPrinted("the lookup has failed"));
        cluster.heal();
        muster.register(ServiceInstance.of("web", "w3").endpoint("http", "10.0.0.7", 80));
        List<String> afterwards =
                Stream.concat(all.stream(), Stream.of("web/10.0.0.7:80")).toList();
        programs.forEach(program -> program.awaitKnown(afterwards));
        await("heartbeats keep all of them up")
                .during(TTL.plusSeconds(3))
                .pollInterval(Duration.ofMillis(500))
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(statuses(muster)).hasSize(3).containsOnly(InstanceStatus.UP));

        // After a removal, these two register again.
        muster.writeAll(List.of(
                Change.deregister(muster.lookup("orders").instances().get(1).key()),
                Change.deregister(muster.lookup("billing").instances().get(0).key())));
        awaitStatuses(muster, InstanceStatus.UP, InstanceStatus.UP, InstanceStatus.UP);

        paused.forEach(ForeignProgram::close);
        awaitStatuses(muster, InstanceStatus.UP);
        assertThat(muster.lookup("orders").instances())
                .extracting(ServiceInstance::id)
                .containsExactly("orders-" + port + "@127.0.0.2");
    }

    /** The application has only addresses as settings. */
    @Test
    @Timeout(value = 240, unit = TimeUnit.SECONDS)
    void withACheckerSpringRegistersWithItsDefaults(TestCluster cluster) {
        registerWithAChecker(cluster, 3);
    }

    /** The manual recommends this, because the client of that release never registers again after a failed heartbeat. */
    @Test
    @Timeout(value = 240, unit = TimeUnit.SECONDS)
    void withACheckerTheNewestSpringIsListedAgainAfterAPause(TestCluster cluster) {
        registerWithAChecker(cluster, 4);
    }

    private static void registerWithAChecker(TestCluster cluster, int springBoot) {
        MusterClient muster = cluster.client();
        String host = "127.0.0.2";
        int port = cluster.sparePort();
        Child checker = Release.startCurrent(
                cluster.folder(),
                "checker",
                "dev.muster.cli.Main",
                List.of(
                        "checker",
                        "--name=alpha",
                        "--allow=" + host + ":" + port,
                        "--endpoints=" + String.join(",", cluster.endpoints())));
        cluster.<AutoCloseable>closedWithCluster(checker::kill);
        await().until(() -> !muster.lookup(LookupQuery.of("checker.default").namespace("muster"))
                .instances()
                .isEmpty());

        ForeignProgram spring = cluster.closedWithCluster(ForeignProgram.startSpring(
                springBoot,
                cluster.folder(),
                "stock",
                port,
                List.of(
                        "--server.address=" + host,
                        "--eureka.client.enabled=false",
                        "--spring.cloud.consul.host=" + host,
                        "--spring.cloud.consul.port=" + proxy(cluster, 1, host),
                        "--spring.cloud.consul.discovery.hostname=" + host)));
        spring.awaitKnown(List.of("stock/" + host + ":" + port));
        awaitExplained(muster, "it is registered and serves");

        spring.pause();
        try {
            awaitExplained(muster, "its status is down", "its check fails (timeout, seen by alpha)");
        } finally {
            spring.resume();
        }
        awaitExplained(muster, "it is registered and serves");

        spring.close();
        awaitExplained(muster, "it was removed on request");
    }

    private static void awaitExplained(MusterClient muster, String... texts) {
        await().pollInterval(Duration.ofMillis(200))
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(muster.explain(LookupQuery.of("stock"))
                                .instances()
                                .get(0)
                                .text())
                        .contains(texts));
    }

    private static void awaitStatuses(MusterClient muster, InstanceStatus... expected) {
        await().pollInterval(Duration.ofMillis(200))
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(statuses(muster)).containsExactly(expected));
    }

    /** The statuses of the applications, in the order of their hosts. */
    private static List<InstanceStatus> statuses(MusterClient muster) {
        return Stream.of("orders", "billing")
                .flatMap(service -> muster.lookup(LookupQuery.of(service).withNotServing()).instances().stream())
                .map(ServiceInstance::status)
                .toList();
    }

    private static ForeignProgram startSpring(
            TestCluster cluster, int node, String host, int port, boolean registersAgain) throws IOException {
        return cluster.closedWithCluster(ForeignProgram.startSpring(
                3,
                Files.createDirectories(cluster.folder().resolve(host)),
                "orders",
                port,
                List.of(
                        "--outages",
                        "--server.address=" + host,
                        "--eureka.client.enabled=false",
                        "--spring.cloud.consul.host=" + host,
                        "--spring.cloud.consul.port=" + proxy(cluster, node, host),
                        "--spring.cloud.consul.discovery.hostname=" + host,
                        "--spring.cloud.consul.discovery.query-passing=true",
                        "--spring.cloud.consul.discovery.heartbeat.enabled=true",
                        "--spring.cloud.consul.discovery.heartbeat.reregister-service-on-failure=" + registersAgain,
                        "--spring.cloud.consul.discovery.heartbeat.interval-ratio=0.1",
                        "--spring.cloud.consul.discovery.heartbeat.ttl=" + TTL.toSeconds() + "s")));
    }

    /** This application resolves only the names in a file. */
    private static ForeignProgram startMicronaut(TestCluster cluster, int node, String host, int port)
            throws IOException {
        Path hosts = Files.writeString(
                cluster.folder().resolve("hosts"),
                "127.0.0.1 localhost " + InetAddress.getLocalHost().getHostName() + "\n");
        return cluster.closedWithCluster(ForeignProgram.start(
                cluster.folder(),
                "billing",
                List.of(
                        Jvm.JAVA,
                        "-Xmx128m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Djdk.net.hosts.file=" + hosts,
                        "-cp",
                        MICRONAUT.resolve("classes")
                                + File.pathSeparator
                                + Files.readString(MICRONAUT.resolve("run.classpath")),
                        "dev.muster.bridge.micronaut.DiscoveringApplication",
                        "--micronaut.application.name=billing",
                        "--micronaut.server.host=" + host,
                        "--micronaut.server.port=" + port,
                        "--micronaut.heartbeat.interval=1s",
                        "--consul.client.host=" + host,
                        "--consul.client.port=" + proxy(cluster, node, host),
                        "--consul.client.registration.enabled=true",
                        "--consul.client.discovery.passing=true")));
    }

    /** Returns the port at which the host reaches the node. */
    private static String proxy(TestCluster cluster, int node, String host) {
        TcpProxy proxy = cluster.closedWithCluster(TcpProxy.create(
                new InetSocketAddress(host, 0), cluster.node(node).port() + HTTP_PORT_OFFSET));
        return proxy.endpoint().substring(proxy.endpoint().lastIndexOf(':') + 1);
    }
}
