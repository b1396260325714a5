// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.cli.InProcessCli;
import dev.muster.client.MusterClient;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.support.PortBlock;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TcpProxy;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Clients of gRPC for Python, Node.js and Java call a service without a pause, while everything around them fails. As long as the service
 * has no instance, their calls fail at once.
 */
@ClusterTest(
        embedded = true,
        settings = {"consul=on", "xds=on", "election.timeout=300ms"})
final class XdsClientsTest {
    private static final Path JAVA_CLIENT = Path.of("..", "integrations", "tests", "bridge-grpc-client", "target");
    private static final String ALL_NODES = "registry.test";
    /** After a long outage, gRPC pauses as long between two attempts to connect. */
    private static final Duration LONGEST_RECONNECT = Duration.ofMinutes(2);

    private static final int INSTANCES = 5;
    /** Each client has so many calls in flight. */
    private static final int CALLS = 4;

    @Test
    @Timeout(value = 360, unit = TimeUnit.SECONDS)
    @Tag("long")
    void onlyCallsToKilledInstancesFail(TestCluster cluster) throws IOException {
        callThroughAllFaults(cluster, Duration.ofSeconds(3));
    }

    @Test
    @Tag("slow")
    @Timeout(value = 360, unit = TimeUnit.SECONDS)
    void onlyCallsToKilledInstancesFailAlsoIfTheRegistryIsDownForAMinute(TestCluster cluster) throws IOException {
        callThroughAllFaults(cluster, Duration.ofMinutes(1));
    }

    private static void callThroughAllFaults(TestCluster cluster, Duration outage) throws IOException {
        ForeignProgram.requireNodePackage("@grpc/grpc-js-xds");
        ForeignProgram.requirePythonPackage("grpc");
        PortBlock ports = cluster.closedWithCluster(PortBlock.reserve(INSTANCES));
        List<ForeignProgram> instances = new ArrayList<>();
        for (int i = 0; i < INSTANCES; i++) {
            instances.add(cluster.closedWithCluster(ForeignProgram.start(
                    cluster.folder(),
                    "instance-" + i,
                    List.of("node", "src/test/resources/clients/instance.js", port(ports, i)))));
        }
        List<ForeignProgram> clients = startClients(cluster);
        // Not a timeout. Node.js prints the number of the code.
        clients.forEach(client -> client.awaitPrinted("(?m)^failed (UNAVAILABLE|14): "));

        MusterClient muster = cluster.client();
        Registration drained = register(muster, ports, 0);
        register(muster, ports, 1);
        clients.forEach(client -> client.awaitKnown(List.of(port(ports, 0), port(ports, 1))));
        List<List<String>> atStart = failures(clients);

        // In this order, a client that calls the new instance has a list without the drained one.
        drained.drain(Duration.ZERO);
        register(muster, ports, 2);
        clients.forEach(client -> client.awaitForgotten(port(ports, 0), List.of(port(ports, 1), port(ports, 2))));
        instances.get(0).close();

        cluster.awaitLeader().kill();
        register(muster, ports, 3);
        clients.forEach(client -> client.awaitKnown(List.of(port(ports, 3))));
        assertThat(failures(clients)).isEqualTo(atStart);

        instances.get(1).kill();
        clients.forEach(client -> client.awaitForgotten(port(ports, 1), List.of(port(ports, 2), port(ports, 3))));
        List<List<String>> afterKill = failures(clients);
        for (int i = 0; i < clients.size(); i++) {
            assertThat(afterKill.get(i)).hasSizeLessThanOrEqualTo(atStart.get(i).size() + CALLS);
        }

        cluster.nodes().stream().filter(TestNode::isRunning).forEach(TestNode::kill);
        await("calls go on without the registry")
                .during(outage)
                .atMost(outage.plusSeconds(60))
                .until(() -> failures(clients).equals(afterKill));
        clients.forEach(client -> client.awaitKnown(List.of(port(ports, 2), port(ports, 3))));
        cluster.nodes().forEach(TestNode::start);
        cluster.awaitReady();
        register(muster, ports, 4);
        clients.forEach(client -> client.awaitKnown(List.of(port(ports, 4)), LONGEST_RECONNECT));
        assertThat(failures(clients)).isEqualTo(afterKill);
    }

    private static List<List<String>> failures(List<ForeignProgram> clients) {
        return clients.stream().map(ForeignProgram::failures).toList();
    }

    private static List<ForeignProgram> startClients(TestCluster cluster) throws IOException {
        String target = "xds:///orders";
        return List.of(
                cluster.closedWithCluster(startPython(cluster, target)),
                cluster.closedWithCluster(ForeignProgram.start(
                        cluster.folder(),
                        "node",
                        List.of(
                                "env",
                                bootstrap(cluster, "node", String.join(",", cluster.endpoints())),
                                "node",
                                "src/test/resources/clients/xds.js",
                                target))),
                cluster.closedWithCluster(startJava(cluster, target)));
    }

    private static ForeignProgram startPython(TestCluster cluster, String target) throws IOException {
        return ForeignProgram.start(
                cluster.folder(),
                "python",
                List.of(
                        "env",
                        "-u",
                        ForeignProgram.LIBRARIES,
                        bootstrap(cluster, "python", String.join(",", cluster.endpoints())),
                        "python3",
                        "src/test/resources/clients/xds.py",
                        target));
    }

    /** Clients for Java need one name and one port for all nodes. */
    private static ForeignProgram startJava(TestCluster cluster, String target) throws IOException {
        int port = cluster.sparePort();
        StringBuilder hosts = new StringBuilder();
        for (int i = 0; i < cluster.nodes().size(); i++) {
            String host = "127.0.0." + (i + 2);
            cluster.closedWithCluster(TcpProxy.create(
                    new InetSocketAddress(host, port), cluster.nodes().get(i).port()));
            hosts.append(host).append(' ').append(ALL_NODES).append('\n');
        }
        Path names = Files.writeString(cluster.folder().resolve("hosts"), hosts);
        return ForeignProgram.start(
                cluster.folder(),
                "java",
                List.of(
                        "env",
                        bootstrap(cluster, "java", ALL_NODES + ":" + port),
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Djdk.net.hosts.file=" + names,
                        "-cp",
                        JAVA_CLIENT.resolve("classes")
                                + File.pathSeparator
                                + Files.readString(JAVA_CLIENT.resolve("run.classpath")),
                        "dev.muster.bridge.caller.CallingApplication",
                        target));
    }

    /** Writes the file for a client, and returns the variable that names it. */
    private static String bootstrap(TestCluster cluster, String name, String endpoints) {
        InProcessCli.Result file = InProcessCli.run(Map.of(), "xds", "bootstrap", "--endpoints", endpoints);
        assertThat(file.exitCode()).as(file.err()).isZero();
        try {
            return "GRPC_XDS_BOOTSTRAP=" + Files.writeString(cluster.folder().resolve(name + "-xds.json"), file.out());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Registration register(MusterClient muster, PortBlock ports, int instance) {
        return muster.register(
                ServiceInstance.of("orders", "o" + instance).endpoint("grpc", "127.0.0.1", ports.port(instance)));
    }

    private static String port(PortBlock ports, int instance) {
        return String.valueOf(ports.port(instance));
    }
}
