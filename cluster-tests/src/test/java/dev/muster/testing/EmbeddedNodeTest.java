// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the tests with embedded nodes rely on. */
@ClusterTest(embedded = true)
final class EmbeddedNodeTest {
    private static final String FAILOVER = "is dead; this node starts an election";

    @Tag("integration")
    @Test
    void killedLeaderLooksLikeACrashedProcess(TestCluster cluster) {
        Workload writers = cluster.startWriters(2).awaitMore(20);
        TestNode leader = cluster.awaitLeader();
        List<TestNode> others =
                cluster.nodes().stream().filter(node -> node != leader).toList();
        long before = failovers(others);

        assertThat(leader.kill().code()).isEqualTo(137);

        writers.awaitMore(20);
        assertThat(failovers(others)).as("elections without a transfer").isGreaterThan(before);
        assertThat(leader.data().resolve("clean")).doesNotExist();
    }

    @Tag("integration")
    @Test
    void stoppedNodeRecordsACleanShutdown(TestCluster cluster) {
        TestNode follower = cluster.followers().get(0);

        assertThat(follower.stop().code()).isZero();

        assertThat(follower.data().resolve("clean")).exists();
    }

    @Tag("integration")
    @Test
    void eachNodeHasItsOwnLog(TestCluster cluster) {
        for (TestNode node : cluster.nodes()) {
            assertThat(node.logText().lines().filter(line -> line.contains("the client port is open")))
                    .isNotEmpty()
                    .allMatch(line -> line.endsWith(node.endpoint()));
        }
    }

    @Tag("integration")
    @Test
    void uncaughtExceptionEndsOnlyItsNode(TestCluster cluster) {
        assumeTrue(cluster.isEmbedded());
        TestNode follower = cluster.followers().get(0);
        ThreadGroup group = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals(follower.name() + "-end"))
                .findAny()
                .orElseThrow()
                .getThreadGroup();

        new Thread(
                        group,
                        () -> {
                            throw new IllegalStateException("planted");
                        },
                        "defective")
                .start();

        assertThat(follower.awaitExit(TestNode.START_TIMEOUT).code()).isEqualTo(70);
        assertThat(follower.logText()).contains("thread defective failed", "planted");
    }

    @Test
    @Tag("system")
    void nodeThatWaitsForItsPeersCanBeKilled(TestCluster cluster) {
        cluster.destroy();
        TestNode alone = cluster.node(1);
        alone.start();
        await().atMost(TestNode.START_TIMEOUT)
                .until(() -> alone.data().resolve("operator-token").toFile().exists());

        assertThat(alone.kill().code()).isEqualTo(137);
    }

    @Tag("integration")
    @Test
    void embeddedNodeCannotBePaused(TestCluster cluster) {
        assumeTrue(cluster.isEmbedded());

        assertThatIllegalStateException().isThrownBy(cluster.node(1)::pause).withMessageContaining("embedded = false");
    }

    private static long failovers(List<TestNode> nodes) {
        return nodes.stream()
                .flatMap(node -> node.logText().lines())
                .filter(line -> line.contains(FAILOVER))
                .count();
    }
}
