// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.cli.InProcessCli;
import dev.muster.client.Change;
import dev.muster.client.Consistency;
import dev.muster.client.ServiceInstance;
import dev.muster.client.UnreachablePort;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Commands name the cause if the cluster cannot serve them. */
@Tag("system")
@Timeout(value = 3, unit = TimeUnit.MINUTES)
final class CommandErrorsTest {
    @Test
    void withoutAMajorityCommandsSaySoAndTheirWayToReadWorks() {
        try (TestCluster cluster =
                TestCluster.named("no-majority").embedded(true).start()) {
            cluster.client()
                    .writeDirect(
                            Change.register(ServiceInstance.of("orders", "o-1").endpoint("http", "127.0.0.1", 80)));
            TestNode last = cluster.node(1);
            List<TestNode> others = List.of(cluster.node(2), cluster.node(3));
            await().until(() ->
                    cluster.clientOf(last).lookup("orders", Consistency.LOCAL).known());
            others.forEach(TestNode::kill);
            await().until(() -> last.status().leader().isEmpty()
                    && last.status().unreachablePorts().stream()
                                    .map(UnreachablePort::node)
                                    .distinct()
                                    .count()
                            == 2);
            Map<String, String> environment = environment(cluster);
            String cause = "no leader is known: n1 has no majority, because it cannot reach n2, n3";

            for (String read : List.of(
                    "services get orders",
                    "services ls",
                    "services ls --health",
                    "hosts ls",
                    "explain orders",
                    "export")) {
                InProcessCli.Result refused = InProcessCli.run(environment, read.split(" "));
                assertThat(refused.exitCode()).as(read).isEqualTo(2);
                assertThat(refused.err()).as(read).startsWith(cause).contains("add --consistency local");

                InProcessCli.Result local =
                        InProcessCli.run(environment, (read + " --consistency local --timeout 60s").split(" "));
                assertThat(local.exitCode()).as(local.toString()).isZero();
                assertThat(local.out()).as(read).containsAnyOf("o-1", "orders", "127.0.0.1");
            }
            assertThat(InProcessCli.run(environment, "services", "deregister", "orders/o-1", "--timeout=10s")
                            .err())
                    .contains(cause)
                    .doesNotContain("--consistency");
            others.forEach(TestNode::start);
        }
    }

    /** A command that waited for its timeout would exceed the time of the test. */
    @Test
    void missingTlsSettingsAreReportedAtOnce() {
        try (TestCluster cluster = TestCluster.named("no-tls-settings")
                .nodes(1)
                .tls(true)
                .embedded(true)
                .start()) {
            Map<String, String> environment = Map.of(
                    "MUSTER_ENDPOINTS",
                    "127.0.0.1:" + cluster.sparePort() + "," + cluster.endpoints()[0],
                    "MUSTER_TIMEOUT",
                    "1h");

            for (String command : List.of(
                    "status",
                    "services get orders",
                    "services ls",
                    "explain orders",
                    "export",
                    "events ls",
                    "events tail",
                    "hosts ls",
                    "locks ls",
                    "lock report -- true",
                    "keys create invoice",
                    "keys next invoice",
                    "services watch orders",
                    "services register orders/o-1 --endpoint http://127.0.0.1:80",
                    "services register orders/o-1 --endpoint http://127.0.0.1:80 --hold")) {
                InProcessCli.Result result = InProcessCli.run(environment, command.split(" "));

                assertThat(result.exitCode()).as("%s: %s", command, result).isEqualTo(2);
                assertThat(result.err())
                        .as(command)
                        .contains("the node accepts only TLS (expected: --cacert")
                        .doesNotContain("check that a node runs");
            }
        }
    }

    private static Map<String, String> environment(TestCluster cluster) {
        return Map.of("MUSTER_ENDPOINTS", String.join(",", cluster.endpoints()), "MUSTER_TIMEOUT", "3s");
    }
}
