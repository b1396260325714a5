// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.cli.InProcessCli;
import dev.muster.client.Change;
import dev.muster.client.Consistency;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.tests.DoomedHost;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Losses on the command line, and what remains of them when nodes lose their memory. */
@Tag("system")
@Timeout(180)
final class LossesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** More than one page, and more than one acknowledgement takes. */
    private static final int SERVICES = 1_100;

    @Test
    void lossesAndAcknowledgementsOutlastRestartSnapshotAndRestore() {
        try (TestCluster cluster = TestCluster.named("losses").embedded(true).start()) {
            cluster.client()
                    .writeDirect(Change.register(ServiceInstance.of("s-1", "a")
                            .endpoint("http", "10.0.0.1", 80)
                            .version("1.4")));
            DoomedHost.register(
                    cluster,
                    "10.0.9.1",
                    IntStream.rangeClosed(1, SERVICES).mapToObj(i -> "s-" + i).toList(),
                    Duration.ofSeconds(4));
            awaitLosses(cluster, SERVICES);
            assertThat(run(cluster, "losses acknowledge s-2/doomed-1").out()).isEqualTo("acknowledged 1 loss\n");
            commandsShowTheDeadHost(cluster);

            cluster.nodes().forEach(node -> cluster.admin().takeSnapshot(node.endpoint()));
            cluster.nodes().forEach(TestNode::kill);
            cluster.node(3).wipe();
            cluster.nodes().forEach(TestNode::start);
            cluster.awaitReady();
            awaitLosses(cluster, SERVICES - 1);
            assertThat(run(cluster, "hosts ls").err()).isEmpty();

            Path backup = cluster.backUp("backup");
            cluster.destroy();
            cluster.restore(backup);
            awaitLosses(cluster, SERVICES - 1);
            assertThat(run(cluster, "hosts ls").err())
                    .contains("may be missing: the registry was restored from a backup");

            assertThat(run(cluster, "losses acknowledge --host 10.0.9.1").out())
                    .isEqualTo("acknowledged 1099 losses\n");
            awaitLosses(cluster, 0);
            assertThat(run(cluster, "services ls --troubled").out()).isEmpty();
        }
    }

    private static void commandsShowTheDeadHost(TestCluster cluster) {
        assertThat(run(cluster, "services ls").out()).hasLineCount(2);
        assertThat(run(cluster, "services ls").err()).startsWith("at least 1099 instances were lost");
        assertThat(run(cluster, "services get s-1x").err()).contains("did you mean s-1 or s-10 or s-11?");
        assertThat(run(cluster, "services get s-10").err())
                .contains("'muster explain s-10'")
                .doesNotContain("did you mean");
        assertThat(run(cluster, "services get s-10x").err()).contains("did you mean s-10 or ");
        assertThat(run(cluster, "services ls --health -w simple").out())
                .hasLineCount(SERVICES - 1)
                .startsWith("default\ts-3\tdown\t0\t0\t0\t1\t0\t0\t\t\t\t\n")
                .endsWith("default\ts-1\tdegraded\t1\t1\t0\t1\t0\t0\t1.4\t\t\t\n");
        assertThat(run(cluster, "hosts ls").out()).isEqualTo("""
                HOST      CONDITION  INSTANCES  SERVING  HELD  LOST  FAILING  UNCHECKED  SERVICES  SERVICES DOWN  ZONES
                10.0.9.1  down               0        0     0  1099        0          0      1099           1098  -
                10.0.0.1  healthy            1        1     0     0        0          0         1              0  -
                """);
        assertThat(run(cluster, "losses acknowledge nope").exitCode()).isEqualTo(4);
        assertThat(run(cluster, "losses acknowledge s-2").exitCode()).isZero();
        assertThat(run(cluster, "losses ls s-2").out()).isEmpty();
        assertThat(run(cluster, "losses ls s-2 --all -w json").out())
                .contains("\"acknowledgedBy\": \"127.0.0.1\"", "\"complete\": true");
        for (String invalid :
                List.of("losses acknowledge", "losses acknowledge s-3 --all", "services ls --health --at 1")) {
            assertThat(run(cluster, invalid).exitCode()).as(invalid).isEqualTo(3);
        }
    }

    private static void awaitLosses(TestCluster cluster, int count) {
        for (TestNode node : cluster.nodes()) {
            try (MusterClient client = cluster.clientOf(node)) {
                await(node + " counts the losses")
                        .atMost(TIMEOUT)
                        .until(() -> client.fleet().countLosses("", Consistency.LOCAL), lost -> lost == count);
            }
        }
    }

    private static InProcessCli.Result run(TestCluster cluster, String command) {
        return InProcessCli.run(
                Map.of("MUSTER_ENDPOINTS", String.join(",", cluster.endpoints())), command.split(" ", -1));
    }
}
