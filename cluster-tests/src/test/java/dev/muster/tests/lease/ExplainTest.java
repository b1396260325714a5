// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.cli.InProcessCli;
import dev.muster.client.Change;
import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.MusterClient;
import dev.muster.client.RegistryEvent;
import dev.muster.client.ServiceInstance;
import dev.muster.support.Child;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.HoldRegistration;
import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import dev.muster.tests.RawNode;
import dev.muster.v1.Endpoint;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.Instance;
import dev.muster.v1.RegisterRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code muster explain} reports why an instance is listed or not, and the event that caused this. */
@ClusterTest(
        embedded = true,
        settings = {"expiry.window=60s", "expiry.hold=60s"})
@Timeout(120)
final class ExplainTest {
    private static final Duration TTL = Duration.ofSeconds(3);

    /** The expiry budget depends on the size of a service, so no instance may expire before all are registered. */
    private static final Duration FLEET_TTL = Duration.ofSeconds(8);

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    @Tag("system")
    void killedProcessIsExplainedByItsLostSession(TestCluster cluster) {
        Child process = Release.startCurrent(
                cluster.folder(),
                "killed",
                HoldRegistration.class.getName(),
                List.of(String.join(",", cluster.endpoints()), "killed", "a", Long.toString(TTL.toMillis())));
        cluster.closedWithCluster(process::kill);
        process.awaitOutput("STATE REGISTERED", TIMEOUT);
        process.kill();
        awaitEvent(cluster, "killed", EventType.INSTANCE_EXPIRED);

        assertExplained(cluster, "killed/a", "no", "lost", EventType.INSTANCE_EXPIRED)
                .contains("killed, hangs or has no connection")
                .containsPattern("session \\d+ of \"hold-a\" was not heard in its 3000 ms");
    }

    @Test
    @Tag("system")
    void expiredLeaseIsExplainedByItsExpiry(TestCluster cluster) {
        registerWithoutKeepAlive(cluster, "expired", "a", TTL);
        awaitEvent(cluster, "expired", EventType.INSTANCE_EXPIRED);

        assertExplained(cluster, "expired/a", "no", "expired", EventType.INSTANCE_EXPIRED)
                .containsPattern("lease \\d+ was not renewed in its 3000 ms");
    }

    @Test
    @Tag("system")
    void heldInstanceIsExplainedByTheExpiryBudget(TestCluster cluster) {
        for (int i = 0; i < 4; i++) {
            registerWithoutKeepAlive(cluster, "fleet", "i" + i, FLEET_TTL);
        }
        MusterClient client = cluster.client();
        await("half of the instances are held")
                .atMost(TIMEOUT)
                .until(() -> client.lookup("fleet").held() == 2);
        String held = client.lookup("fleet").instances().get(0).id();

        assertExplained(cluster, "fleet/" + held, "yes", "held", EventType.LEASE_HELD)
                .contains("the expiry budget keeps it listed: service default/fleet");
    }

    @Test
    void deregisteredDrainingAndDownInstancesAreExplainedByTheirAuthor(TestCluster cluster) {
        MusterClient owner = cluster.client();
        MusterClient operator = cluster.client();
        for (String id : List.of("left", "drained", "down")) {
            owner.write(Change.register(instance("orders", id)));
        }
        owner.write(Change.deregister(InstanceKey.of("orders", "left")));
        owner.write(Change.update(
                InstanceKey.of("orders", "drained"), InstanceUpdate.none().status(InstanceStatus.DRAINING)));
        operator.writeDirect(Change.update(
                InstanceKey.of("orders", "down"), InstanceUpdate.none().status(InstanceStatus.DOWN)));

        assertExplained(cluster, "orders/left", "no", "deregistered", EventType.INSTANCE_DEREGISTERED)
                .contains("it was removed on request: deregistered, by 127.0.0.1");
        assertExplained(cluster, "orders/drained", "no", "draining", EventType.INSTANCE_UPDATED)
                .contains("its status is draining (updated, by 127.0.0.1");
        assertExplained(cluster, "orders/down", "no", "down", EventType.INSTANCE_UPDATED)
                .contains("its status is down (updated, by an operator, 127.0.0.1");
        assertThat(explain(cluster, "orders/nobody"))
                .singleElement()
                .asString()
                .contains("nobody\tno\tnever-registered\t\t\tit was never registered");
    }

    @Test
    @Tag("system")
    void replacedProcessIsExplainedByTheProcessThatFencedIt(TestCluster cluster) {
        cluster.client().write(Change.register(instance("replaced", "a")));
        cluster.client().write(Change.register(instance("replaced", "a")));

        List<String> lines = explain(cluster, "replaced/a");
        assertThat(lines).hasSize(2);
        assertThat(lines.get(0)).startsWith("a\tyes\tserving\t");
        assertLine(cluster, lines.get(1), "no", "fenced", EventType.INSTANCE_FENCED)
                .containsPattern("incarnation \\d+ was fenced: another process took its place as incarnation \\d+, by"
                        + " 127\\.0\\.0\\.1");
    }

    private static org.assertj.core.api.AbstractStringAssert<?> assertExplained(
            TestCluster cluster, String instance, String listed, String reason, EventType cause) {
        return assertLine(cluster, explain(cluster, instance).get(0), listed, reason, cause);
    }

    private static org.assertj.core.api.AbstractStringAssert<?> assertLine(
            TestCluster cluster, String line, String listed, String reason, EventType cause) {
        String[] cells = line.split("\t", -1);
        assertThat(cells).as(line).hasSize(6);
        assertThat(cells[1]).as(line).isEqualTo(listed);
        assertThat(cells[2]).as(line).isEqualTo(reason);
        RegistryEvent event = cluster.client()
                .events()
                .list(EventQuery.all().fromSequence(Long.parseLong(cells[4])))
                .findFirst()
                .orElseThrow();
        assertThat(event.type()).as(line).isEqualTo(cause);
        return assertThat(cells[5]);
    }

    /** Returns the output lines of the command. */
    private static List<String> explain(TestCluster cluster, String target) {
        InProcessCli.Result result = InProcessCli.run(
                Map.of("MUSTER_ENDPOINTS", String.join(",", cluster.endpoints())),
                Integer.MAX_VALUE,
                "explain",
                target,
                "-w",
                "simple");
        assertThat(result.out()).as(result.err()).isNotEmpty();
        return result.out().lines().filter(line -> line.contains("\t")).toList();
    }

    private static void awaitEvent(TestCluster cluster, String service, EventType type) {
        MusterClient client = cluster.client();
        await(type + " of " + service)
                .atMost(TIMEOUT)
                .until(() -> client.events()
                        .list(EventQuery.all().service(service).types(type))
                        .findFirst()
                        .isPresent());
    }

    private static ServiceInstance instance(String service, String id) {
        return ServiceInstance.of(service, id).endpoint("grpc", "10.0.0.1", 8080);
    }

    /** Registers an instance under a lease of one second that is never renewed. */
    private static void registerWithoutKeepAlive(TestCluster cluster, String service, String id, Duration ttl) {
        try (RawNode node = RawNode.at(cluster.awaitLeader().endpoint())) {
            long lease = node.leases()
                    .grant(GrantLeaseRequest.newBuilder()
                            .setTtlMillis((int) ttl.toMillis())
                            .build())
                    .getLease();
            var _ = node.registry()
                    .register(RegisterRequest.newBuilder()
                            .setLease(lease)
                            .setInstance(Instance.newBuilder()
                                    .setKey(dev.muster.v1.InstanceKey.newBuilder()
                                            .setService(service)
                                            .setId(id))
                                    .addEndpoints(Endpoint.newBuilder()
                                            .setName("grpc")
                                            .setProtocol("grpc")
                                            .setHost("10.0.0.1")
                                            .setPort(8080)))
                            .build());
        }
    }
}
