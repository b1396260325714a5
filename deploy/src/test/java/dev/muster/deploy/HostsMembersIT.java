// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Child.Result;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** hosts.sh with hosts that come and go, at IPv6 addresses. */
@EnabledOnOs(OS.LINUX)
@Tag("nightly")
@Timeout(1_800)
final class HostsMembersIT {
    private static final String ALPHA = "fd77::1";
    private static final String BETA = "fd77::2";
    private static final String GAMMA = "fd77::3";
    private static final String DELTA = "fd77::4";

    @TempDir
    private Path folder;

    private Rack rack;

    @BeforeEach
    void switchHostsOn() throws Exception {
        rack = Rack.start(folder);
        rack.useArchives();
        RackCluster hosts = new RackCluster(
                rack, Map.of("alpha", "10.77.0.1", "beta", "10.77.0.2", "gamma", "10.77.0.3", "delta", "10.77.0.4"));
        hosts.powerOn();
        hosts.plugIn();
    }

    @AfterEach
    void switchAllOff() throws Exception {
        if (rack != null) {
            rack.switchOff();
        }
    }

    @Test
    void clusterGrowsLosesAHostAndIsRestoredOnAnotherOne() throws Exception {
        succeeds("up", ALPHA);
        succeeds("add", BETA, ALPHA);
        assertThat(succeeds("add", GAMMA, ALPHA, BETA)).contains("3 nodes serve");
        removedHostReturns();
        String endpoint = "[" + ALPHA + "]:7440";
        isDone(rack.muster("services", "register", "a/b", "--endpoint", "tcp://h:1", "--endpoints", endpoint));
        Path backup = folder.resolve("muster.backup");
        isDone(rack.muster("backup", "save", backup.toString(), "--endpoints", endpoint));

        rack.cutPower("gamma");
        othersAreRestartedAtOnce();
        assertThat(succeeds("remove", GAMMA, ALPHA, BETA)).contains("2 nodes serve");
        succeeds("status", ALPHA, BETA);
        isDone(rack.on("alpha", "systemctl stop muster-keeper"));
        succeeds("down", ALPHA, BETA);
        assertThat(nodeOn("alpha") + nodeOn("beta")).isEmpty();

        interruptRestore(backup);
        succeeds("up", DELTA, "--restore", backup.toString());
        Result restored = rack.muster("services", "get", "a", "--endpoints", "[" + DELTA + "]:7440");
        assertThat(restored.text()).contains("tcp://h:1");

        tlsIsSetUpByHand();
        installationIsRemoved();
    }

    private void removedHostReturns() throws Exception {
        succeeds("remove", GAMMA, ALPHA, BETA);
        assertThat(succeeds("status", ALPHA, BETA))
                .as("the stopped keeper is forgotten")
                .doesNotContain("gamma");
        assertThat(rack.hosts(rack.programs(), "add", GAMMA, ALPHA, BETA).text())
                .contains("has the node n3, which is no member");
        succeeds("down", GAMMA);
        isDone(rack.on("gamma", "rm -r /etc/muster/muster.yaml /var/lib/muster/*"));
        assertThat(succeeds("add", GAMMA, ALPHA, BETA)).contains("3 nodes serve");
    }

    /** While gamma has no power. */
    private void othersAreRestartedAtOnce() throws Exception {
        String alpha = nodeOn("alpha");
        String beta = nodeOn("beta");
        Result restarted = rack.hosts(rack.programs(), "restart", ALPHA, BETA, GAMMA, "--at-once");
        assertThat(restarted.code()).as(restarted.text()).isEqualTo(5);
        assertThat(restarted.text()).contains("2 nodes serve", "left out: " + GAMMA);
        assertThat(nodeOn("alpha")).isNotEmpty().isNotEqualTo(alpha);
        assertThat(nodeOn("beta")).isNotEmpty().isNotEqualTo(beta);
    }

    /** Ends hosts.sh when the node has turned the backup into its data. */
    private void interruptRestore(Path backup) throws Exception {
        Process script = rack.startHosts(rack.programs(), "up", DELTA, "--restore", backup.toString());
        String restored = "cd /var/lib/muster && test -e identity && ! test -e restore";
        await().atMost(RackCluster.SOON).until(() -> rack.on("delta", restored).code() == 0);
        List<ProcessHandle> connections = script.descendants().toList();
        script.destroyForcibly();
        connections.forEach(ProcessHandle::destroyForcibly);
    }

    private void tlsIsSetUpByHand() throws Exception {
        isDone(rack.on(
                "delta",
                "cd /etc/muster && cp -p tls/ca.pem tls/n1*.pem . && rm -r tls && sed -i s,/tls/,/, muster.yaml"));
        succeeds("restart", DELTA);
        succeeds("status", DELTA);
    }

    /** With the commands of the manual. A new cluster then starts on the same host. */
    private void installationIsRemoved() throws Exception {
        isDone(rack.shell(Manual.commands("../reference/hosts.md", "Remove an installation")
                .get(0)
                .replace("alpha beta gamma", "delta")));
        assertThat(rack.on("delta", "pgrep java").text()).isEmpty();
        succeeds("up", DELTA);
        assertThat(isDone(rack.muster("services", "ls", "--write-out", "simple", "--endpoints", "[" + DELTA + "]:7440"))
                        .lines())
                .noneMatch(row -> List.of(row.split("[\t/]", -1)).contains("a"));
    }

    private String nodeOn(String host) throws Exception {
        return rack.on(host, "pgrep -f dev.muster.server.Mai[n]").text();
    }

    private String succeeds(String... arguments) throws Exception {
        return isDone(rack.hosts(rack.programs(), arguments));
    }

    private static String isDone(Result result) {
        assertThat(result.code()).as(result.text()).isZero();
        return result.text();
    }
}
