// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.support.Verdict;
import dev.muster.testing.ProcessLock;
import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A rolling upgrade from the previous release, a rollback, and a finished upgrade, under the load of clients of both
 * releases. If this release has a higher feature level, the upgrade also raises the level.
 */
@Tag("system")
@ExtendWith(ProcessLock.class)
final class UpgradeTest {
    /** A long election timeout, so that a busy host causes no elections. Nodes detect a killed leader without it. */
    private static final String ELECTION_TIMEOUT = "2s";

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void upgradeAndRollbackUnderLoadLoseNothing() throws IOException, InterruptedException {
        Release earlier = EarlierRelease.previous();
        try (TestCluster cluster = TestCluster.named("upgrade")
                .release(earlier)
                .setting("election.timeout=" + ELECTION_TIMEOUT)
                .start()) {
            int earlierLevel = cluster.node(1).status().supportedFeatureLevel();
            MixedLoad load = MixedLoad.start(cluster, earlier);
            load.check();
            upgradeWhileLeadersAreKilled(cluster, load);
            rollBack(cluster, load, earlier);
            Upgrade.finish(cluster);
            load.check();
            Upgrade.startEarlierRelease(cluster, earlier, earlierLevel);

            MixedLoad.Result result = load.finish();
            System.out.println("figures: " + result);
            Verdict.require(() -> {
                assertThat(result.lost()).isEmpty();
                assertThat(result.diverged()).isEmpty();
                assertThat(result.duplicateNumbers()).isEmpty();
            });
            assertThat(result.failed()).isEmpty();
        }
    }

    /** Upgrades the nodes one by one. Kills a leader of each release while a follower has the other release. */
    private static void upgradeWhileLeadersAreKilled(TestCluster cluster, MixedLoad load) {
        TestNode first = cluster.followers().get(0);
        Upgrade.replace(first, Release.current());
        Upgrade.transferLeadership(cluster, first);
        load.check();
        first.kill();
        TestNode old = cluster.awaitLeader(node -> node != first);
        load.awaitMore();
        first.restart();

        cluster.nodes().stream()
                .filter(node -> node != first && node != old)
                .forEach(node -> Upgrade.replace(node, Release.current()));
        load.check();
        old.kill();
        load.awaitMore();
        old.install(Release.current());
        old.restart();
        load.check();
    }

    /** Rolls back each node. The earlier release starts from a snapshot of the current one. */
    private static void rollBack(TestCluster cluster, MixedLoad load, Release earlier) {
        for (TestNode node : cluster.nodes()) {
            Upgrade.takeSnapshot(cluster, node);
            Upgrade.replace(node, earlier);
            load.awaitMore();
        }
        load.check();
    }
}
