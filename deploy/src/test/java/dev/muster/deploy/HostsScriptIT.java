// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Child.Result;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * hosts.sh with the hosts of a {@link Rack}, two with systemd and one without. Each test goes on with the cluster that the
 * one before left, because installing one takes long.
 *
 * <p>Covers power cuts, a late network, new addresses, a broken connection and an upgrade.
 */
@EnabledOnOs(OS.LINUX)
@Tag("nightly")
@Timeout(1_800)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class HostsScriptIT {
    private static final String NODE_LOG = "/var/lib/muster-keeper/logs/registry-node.log";

    /** A node logs this and ends when its host does not have its address. */
    private static final String NO_NETWORK = "is not an address of this host";

    /** The number of times that each keeper has started its node before the network comes up. */
    private static final int STARTS_WITHOUT_NETWORK = 2;

    private Path folder;
    private Rack rack;
    private RackCluster cluster;

    @BeforeAll
    void switchHostsOn(@TempDir Path temporary) throws Exception {
        folder = temporary;
        rack = Rack.start(folder);
        rack.useArchives();
        cluster = new RackCluster(rack, Map.of("alpha", "10.77.0.1", "beta", "10.77.0.2", "gamma", "10.77.0.3"));
        cluster.powerOn();
        cluster.plugIn();
    }

    @AfterAll
    void switchAllOff() throws Exception {
        if (rack != null) {
            rack.switchOff();
        }
    }

    @Test
    @Order(1)
    void allProblemsAreReportedBeforeAnythingIsStarted() throws Exception {
        assertThat(rack.on("beta", "ip route add prohibit 10.77.0.3").code()).isZero();
        Result cutOff = cluster.script("up");
        assertThat(rack.on("beta", "ip route del prohibit 10.77.0.3").code()).isZero();

        assertThat(cutOff.code()).isEqualTo(3);
        assertThat(cutOff.text())
                .contains("beta: cannot connect to 10.77.0.3:7440", "beta: cannot connect to 10.77.0.3:7441")
                .doesNotContain("alpha: cannot connect");
        assertThat(rack.on("alpha", "ls /etc/muster").text()).isEqualTo("keeper\n");
    }

    @Test
    @Order(2)
    void upMakesAClusterAndChangesNothingTheSecondTime() throws Exception {
        assertThat(cluster.succeeds("up")).contains("wrote /etc/muster/muster.yaml", "3 nodes serve");
        cluster.upChangesNothing();
        assertThat(cluster.succeeds("status")).contains("n1", "n2", "n3");
        await("the keepers have their role")
                .atMost(RackCluster.SOON)
                .until(
                        () -> rack.muster(
                                        "services",
                                        "get",
                                        "keeper",
                                        "--namespace",
                                        "muster",
                                        "--endpoints",
                                        cluster.endpoints())
                                .text(),
                        listed -> cluster.hosts().stream().allMatch(listed::contains));
        assertThat(rack.on("alpha", "stat -c '%U:%G %a' /etc/muster/tls /etc/muster/tls/n1-key.pem")
                        .text())
                .isEqualTo("root:muster 750\nroot:muster 640\n");
    }

    @Test
    @Order(3)
    void renewedCertificatesAreUsedWithoutARestart() throws Exception {
        cluster.succeeds("renew");
        for (String host : cluster.hosts()) {
            await(host + " uses its new certificate")
                    .atMost(RackCluster.SOON)
                    .until(() -> rack.read(host, NODE_LOG).contains("new connections use the new content"));
        }
        cluster.awaitHealthy("n1,n2,n3");
    }

    @Test
    @Order(4)
    void nodeStartsAgainAfterARebootWhenTheConnectionBrokeWhileItWasStopped() throws Exception {
        Map<String, String> before = cluster.nodes();
        try (Writes writes = Writes.begin(rack, folder.resolve("lost-host"), cluster.endpoints())) {
            Process script = rack.startHosts(rack.programs(), cluster.words("restart"));
            String stopped = await("a node is stopped")
                    .atMost(RackCluster.SOON)
                    .pollInterval(Duration.ofMillis(20))
                    .until(() -> stoppedNode(before), host -> !host.isEmpty());
            List<ProcessHandle> connections = script.descendants().toList();
            script.destroyForcibly();
            connections.forEach(ProcessHandle::destroyForcibly);
            rack.cutPower(stopped);
            assertThat(cluster.script("status").text()).contains(stopped + ": no answer");
            writes.end();

            rack.powerOn(stopped, true);
            cluster.plugIn(stopped);
            cluster.awaitHealthy("n1,n2,n3");
            writes.areAllAt(cluster.endpoints());
        }
    }

    @Test
    @Order(5)
    void powerFailureOfAllHostsWithALateNetworkNeedsNobody() throws Exception {
        try (Writes writes = Writes.begin(rack, folder.resolve("power-failure"), cluster.endpoints())) {
            for (String host : cluster.hosts()) {
                rack.cutPower(host);
            }
            Map<String, Long> before = new TreeMap<>();
            for (String host : cluster.hosts()) {
                before.put(host, startsWithoutNetwork(host));
            }
            cluster.powerOn();
            for (String host : cluster.hosts()) {
                await(host + " has started its node without a network")
                        .atMost(RackCluster.SOON)
                        .until(() -> startsWithoutNetwork(host) >= before.get(host) + STARTS_WITHOUT_NETWORK);
            }
            cluster.plugIn();
            cluster.awaitHealthy("n1,n2,n3");
            writes.end();
            writes.areAllAt(cluster.endpoints());
        }
    }

    @Test
    @Order(6)
    void hostsThatMovedToAnotherNetworkServeAfterARestart() throws Exception {
        String before = cluster.endpoints();
        cluster.move("10.77.", "10.78.");
        // The client has to find the nodes again, or its registrations would expire.
        try (Writes writes = Writes.begin(rack, folder.resolve("move"), before + "," + cluster.endpoints())) {
            writes.end();
            cluster.plugIn();
            assertThat(cluster.script("up").text()).contains("alpha: \"peers\" has 10.77.0.1:7440", "hosts.sh restart");
            cluster.succeeds("restart");
            writes.areAllAt(cluster.endpoints());
        }
    }

    @Test
    @Order(7)
    void anotherReleaseIsInstalledWithoutARefusedWrite() throws Exception {
        Path next = folder.resolve("muster-next");
        Result copied = Script.run(folder, Map.of(), "cp", "-a", rack.programs().toString(), next.toString());
        assertThat(copied.code()).as(copied.text()).isZero();
        try (Writes writes = Writes.begin(rack, folder.resolve("upgrade"), cluster.endpoints())) {
            Result upgraded = rack.hosts(next, cluster.words("restart"));
            assertThat(upgraded.code()).as(upgraded.text()).isZero();
            writes.end();
            writes.allAreAcknowledged();
            writes.areAllAt(cluster.endpoints());
        }
        for (String host : cluster.hosts()) {
            assertThat(rack.on(host, "pgrep -af dev.muster.server.Main").text()).contains("/opt/muster-next/lib/");
            assertThat(rack.on(host, "pgrep -af dev.muster.keeper.Main").text()).contains("/opt/muster-next/lib/");
        }
    }

    @Test
    @Order(8)
    void stoppedClusterKeepsItsData() throws Exception {
        try (Writes writes = Writes.begin(rack, folder.resolve("stop"), cluster.endpoints())) {
            writes.end();
            cluster.succeeds("down");
            for (String host : cluster.hosts()) {
                assertThat(rack.on(host, "pgrep java").text()).isEmpty();
            }
            cluster.succeeds("up");
            writes.areAllAt(cluster.endpoints());
        }
    }

    /** The first host whose node has ended, or an empty text. */
    private String stoppedNode(Map<String, String> before) {
        return before.entrySet().stream()
                .filter(node -> !rack.runs(node.getKey(), node.getValue()))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse("");
    }

    private long startsWithoutNetwork(String host) throws Exception {
        return rack.read(host, NODE_LOG)
                .lines()
                .filter(line -> line.contains(NO_NETWORK))
                .count();
    }
}
