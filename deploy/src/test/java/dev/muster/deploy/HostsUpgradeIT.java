// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.support.Child.Result;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * hosts.sh restart with a cluster that was installed by hand with release 0.1.0.
 *
 * <p>It is upgraded only at once. Afterwards, a restart may interrupt writes 2 s longer than a failover in the same test.
 */
@EnabledOnOs(OS.LINUX)
@Tag("nightly")
@Timeout(1_800)
final class HostsUpgradeIT {
    /** A failover takes one to two seconds with the default settings. The rest is for busy machines. */
    private static final Duration FAILOVER = Duration.ofSeconds(8);

    /** Two failovers differ by chance: a node waits up to 1 s before an election, and a split vote repeats that. */
    private static final Duration TOLERANCE = Duration.ofSeconds(2);

    private static final String HEAP = "environment: {MUSTER_HEAP: 300m}";

    private Path folder;
    private Rack rack;
    private RackCluster cluster;

    @BeforeEach
    void switchHostsOn(@TempDir Path temporary) throws Exception {
        folder = temporary;
        rack = Rack.start(folder);
        rack.useArchives();
        cluster = new RackCluster(rack, Map.of("alpha", "10.77.0.1", "beta", "10.77.0.2", "gamma", "10.77.0.3"));
        for (String host : cluster.hosts()) {
            rack.powerOn(host, true);
        }
        cluster.plugIn();
    }

    @AfterEach
    void switchAllOff() throws Exception {
        if (rack != null) {
            rack.switchOff();
        }
    }

    @Test
    void clusterOfTheFirstReleaseIsUpgradedAtOnceAndThenRestartsWithoutAnOutage() throws Exception {
        Path first = EarlierRelease.distribution("0.1.0", folder);
        int number = 0;
        for (String host : cluster.hosts()) {
            installByHand(first, host, "n" + ++number);
        }
        cluster.awaitHealthy("n1,n2,n3");
        rack.on("beta", "echo '" + HEAP + "' >>/etc/muster/keeper/registry-node.yaml");

        Map<String, String> nodes = cluster.nodes();
        Result refused = cluster.script("restart");
        assertThat(refused.code()).as(refused.text()).isEqualTo(3);
        assertThat(refused.text()).contains("n1 runs ", "muster upgrade finish", "--at-once");
        assertThat(cluster.nodes()).isEqualTo(nodes);
        assertThat(rack.succeeds("alpha", "ls /opt")).doesNotContain(String.valueOf(Rack.DISTRIBUTION.getFileName()));

        cluster.succeeds("restart", "--at-once");

        Duration restart;
        Duration failover;
        try (Writes writes = Writes.begin(rack, folder.resolve("restart"), cluster.endpoints())) {
            cluster.succeeds("restart");
            writes.end();
            writes.areAllAt(cluster.endpoints());
            restart = writes.longestGap();
        }
        // For comparison, under the same load.
        try (Writes writes = Writes.begin(rack, folder.resolve("failover"), cluster.endpoints())) {
            rack.on(leader(), "kill -9 $(pgrep -f 'dev.muster.server.Mai[n]')");
            cluster.awaitHealthy("n1,n2,n3");
            writes.end();
            failover = writes.longestGap();
        }
        System.out.printf("without a write: restart %d ms, failover %d ms%n", restart.toMillis(), failover.toMillis());
        assertThat(failover).isLessThan(FAILOVER);
        assertThat(restart).as("compared with a failover of " + failover).isLessThan(failover.plus(TOLERANCE));
        assertThat(rack.on("beta", "pgrep -af dev.muster.server.Mai[n]").text()).contains("-Xmx300m");

        for (String host : cluster.hosts()) {
            assertThat(rack.on(host, "pgrep -af 'dev.muster.(server|keeper).Mai[n]'")
                            .lines())
                    .hasSize(2)
                    .allMatch(process -> process.contains("/opt/" + Rack.DISTRIBUTION.getFileName() + "/lib/"));
            assertThat(rack.on(host, "ls /opt").text()).contains("muster-0.1.0");
        }
    }

    private String leader() throws Exception {
        Result status = rack.muster("status", "--write-out", "simple", "--endpoints", cluster.endpoints());
        String address = status.lines().stream()
                .map(line -> line.split("\t", -1))
                .filter(columns -> columns[2].equals("leader"))
                .map(columns -> columns[1])
                .findAny()
                .orElseThrow(() -> new AssertionError(status.text()));
        return cluster.hostAt(address);
    }

    /** Installs a node and its keeper with the commands of the manual of release 0.1.0. */
    private void installByHand(Path release, String host, String node) throws Exception {
        String peers = "n1=10.77.0.1:7440, n2=10.77.0.2:7440, n3=10.77.0.3:7440";
        rack.copy(release, host, "/opt/muster");
        String commands = """
                umask 022
                useradd --system muster
                mkdir -p /etc/muster/keeper
                install -d -o muster -m 0700 /var/lib/muster
                printf 'node: %s\\ndata: /var/lib/muster\\npeers: [%s]\\ninsecure: true\\n' >/etc/muster/muster.yaml
                sed "s/127.0.0.1/$(hostname -I | cut -d ' ' -f 1)/" /opt/muster/conf/keeper/registry-node.yaml.example \\
                  >/etc/muster/keeper/registry-node.yaml
                cp /opt/muster/systemd/muster-keeper.service /etc/systemd/system
                systemctl enable --now muster-keeper
                """.formatted(node, peers);
        Result installed = rack.on(host, "set -e\n" + commands);
        assertThat(installed.code()).as(installed.text()).isZero();
    }
}
