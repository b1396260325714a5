// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.cli.FakeCluster;
import dev.muster.cli.Shell;
import dev.muster.cli.Shell.Run;
import dev.muster.cli.output.BackupLag;
import dev.muster.cli.output.RegularBackup;
import dev.muster.client.NodeAnswer;
import dev.muster.client.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UpgradePlanTest {
    private final Shell shell = new Shell();
    private final List<NodeAnswer<NodeStatus>> nodes = shell.muster.cluster.status;

    @BeforeEach
    void threeNodesRun() {
        nodes.add(FakeCluster.telling("a", 7440, "", List.of(), List.of()));
        nodes.add(FakeCluster.telling("b", 7450, "", List.of(), List.of()));
        nodes.add(FakeCluster.telling("c", 7460, "", List.of(), List.of()));
    }

    @Test
    void followersAreFirstAndTheLeaderIsLast() {
        Run run = shell.run("upgrade", "plan");
        assertThat(run.data()).isEqualTo("""
                ORDER  NODE  ADDRESS         ROLE      VERSION  LEVEL  SUPPORTS
                    1  b     127.0.0.1:7450  follower  0.8.0        6         6
                    2  c     127.0.0.1:7460  follower  0.8.0        6         6
                    3  a     127.0.0.1:7440  leader    0.8.0        6         6
                """);
        assertThat(run.messages()).isEqualTo("""
                feature level 6 is active, the highest that these nodes support
                warning: no recent backup is known: save one with 'muster backup save before.backup'
                """);
        assertThat(run.exitCode()).isZero();
    }

    @Test
    void upgradedNodesAreDoneAndTheOthersDelayTheEnd() {
        nodes.set(1, FakeCluster.upgraded(nodes.get(1), "0.10.0", 7));
        nodes.set(2, FakeCluster.upgraded(nodes.get(2), "0.9.0", 7));
        Run run = shell.run("upgrade", "plan", "-w", "simple");
        assertThat(run.data()).isEqualTo("""
                \tb\t127.0.0.1:7450\tfollower\t0.10.0\t6\t7
                1\tc\t127.0.0.1:7460\tfollower\t0.9.0\t6\t7
                2\ta\t127.0.0.1:7440\tleader\t0.8.0\t6\t6
                """);
        assertThat(run.messages())
                .startsWith("'muster upgrade finish' waits for the upgrade of a to a release that supports feature"
                        + " level 7\n");
        assertThat(run.exitCode()).isZero();

        nodes.replaceAll(node -> FakeCluster.upgraded(node, "0.10.0", 7));
        assertThat(shell.run("upgrade", "plan").messages())
                .startsWith("all nodes support feature level 7, level 6 is active");
        assertThat(shell.run("upgrade", "plan", "-w", "json").data())
                .contains("\"possible\": true", "\"finishPossible\": true", "\"order\": 3");
    }

    @ParameterizedTest
    @CsvSource({"0.7.0, 6, b runs 0.7.0", "unknown, 6, b runs an unknown release", "0.8.0, 5, feature level 5 is active"
    })
    void olderClusterIsNotUpgradedNodeByNode(String version, int level, String cause) {
        nodes.replaceAll(node -> FakeCluster.running(node, "0.8.0", level, 6));
        nodes.set(1, FakeCluster.running(nodes.get(1), version, level, 6));

        Run run = shell.run("upgrade", "plan");

        assertThat(run.messages())
                .contains("do not upgrade now: a rolling upgrade is not possible, because " + cause)
                .contains("upgrade to 0.8.0 first and run 'muster upgrade finish'", "--at-once");
        assertThat(run.exitCode()).isEqualTo(5);
    }

    @Test
    void backupsThatHaveJustBegunAreNoBackup() {
        BackupLag lag = new BackupLag("delta", "/backups", 0, 17, false);
        ClusterNodes cluster = ClusterNodes.query(shell.muster.cluster);
        assertThat(UpgradePlan.warnings(
                        cluster,
                        List.of(new RegularBackup(lag, Optional.empty(), Duration.ZERO, Duration.ofDays(1), 0, ""))))
                .singleElement()
                .asString()
                .startsWith("no recent backup is known");
        assertThat(UpgradePlan.warnings(cluster, List.of(lag))).isEmpty();
    }

    @Test
    void nothingIsUpgradedWhileAnotherNodeIsDown() {
        nodes.set(2, FakeCluster.down(7460));
        Run run = shell.run("upgrade", "plan");
        assertThat(run.messages())
                .contains("""
                do not upgrade now: c at 127.0.0.1:7460 does not answer: connection refused
                do not upgrade now: no majority would be left while a node restarts: 2 of 3 members serve (expected: at least 3)
                """)
                .startsWith("'muster upgrade finish' waits for an answer of 127.0.0.1:7460\n");
        assertThat(run.exitCode()).isEqualTo(5);

        nodes.replaceAll(node -> FakeCluster.down(7440));
        assertThat(shell.run("upgrade", "plan").exitCode()).isEqualTo(2);
    }
}
