// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.bridges;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import dev.muster.client.InstanceUpdate;
import dev.muster.client.MusterClient;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.support.PortBlock;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
    /** After a long outage, gRPC pauses as long between two attempts to connect. */
    private static final Duration LONGEST_RECONNECT = Duration.ofMinutes(2);

    private static final int INSTANCES = 5;
    /** Each client has this many calls in flight. */
    private static final int CALLS = 4;

    @Test
    @Timeout(value = 360, unit = TimeUnit.SECONDS)
    @Tag("system")
    void onlyCallsToKilledInstancesFail(TestCluster cluster) {
        callThroughAllFaults(cluster, Duration.ofSeconds(3));
    }

    @Test
    @Tag("nightly")
    @Tag("timed")
    @Timeout(value = 360, unit = TimeUnit.SECONDS)
    void onlyCallsToKilledInstancesFailAlsoIfTheRegistryIsDownForAMinute(TestCluster cluster) {
        callThroughAllFaults(cluster, Duration.ofMinutes(1));
    }

    @Test
    @Timeout(value = 360, unit = TimeUnit.SECONDS)
    @Tag("system")
    void instancesGetCallsAccordingToTheirWeights(TestCluster cluster) {
        XdsPrograms.require();
        CountingInstances instances = cluster.closedWithCluster(new CountingInstances(3));
        MusterClient muster = cluster.client();
        Registration first = muster.register(weighted(instances, 0, "a", 100));
        muster.register(weighted(instances, 1, "a", 20));
        muster.register(weighted(instances, 2, "b", 80));
        List<ForeignProgram> clients = startClients(cluster);
        awaitShares(instances, clients.size(), 0.5, 0.1, 0.4);

        first.update(InstanceUpdate.none().weight(300));

        awaitShares(instances, clients.size(), 0.75, 0.05, 0.2);
        assertThat(failures(clients)).allMatch(List::isEmpty);
    }

    private static ServiceInstance weighted(CountingInstances instances, int instance, String zone, int weight) {
        return ServiceInstance.of("orders", "o" + instance)
                .endpoint("grpc", "127.0.0.1", instances.port(instance))
                .zone(zone)
                .weight(weight);
    }

    /** Clients select a locality at random. For 1,000 calls the tolerance is more than three standard deviations. */
    private static void awaitShares(CountingInstances instances, int clients, double... shares) {
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(instances.sharesOfLastCalls(1_000))
                        .hasSize(clients)
                        .allSatisfy((client, actual) ->
                                assertThat(actual).as(client).containsExactly(shares, within(0.05))));
    }

    private static void callThroughAllFaults(TestCluster cluster, Duration outage) {
        XdsPrograms.require();
        PortBlock ports = cluster.closedWithCluster(PortBlock.reserve(INSTANCES));
        List<ForeignProgram> instances = new ArrayList<>();
        for (int i = 0; i < INSTANCES; i++) {
            instances.add(XdsPrograms.startInstance(cluster, ports.port(i)));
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

    private static List<ForeignProgram> startClients(TestCluster cluster) {
        XdsPrograms programs = new XdsPrograms(cluster);
        return List.of(programs.startPython("python"), programs.startNode(), programs.startJava());
    }

    private static Registration register(MusterClient muster, PortBlock ports, int instance) {
        return muster.register(
                ServiceInstance.of("orders", "o" + instance).endpoint("grpc", "127.0.0.1", ports.port(instance)));
    }

    private static String port(PortBlock ports, int instance) {
        return String.valueOf(ports.port(instance));
    }
}
