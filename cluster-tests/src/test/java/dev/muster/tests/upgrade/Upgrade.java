// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.ClusterAdmin;
import dev.muster.client.MusterException;
import dev.muster.client.NodeStatus;
import dev.muster.support.Child;
import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.time.Duration;
import java.util.List;

/**
 * The steps of an upgrade from the previous release. The current release may support a higher feature level than the earlier
 * one, or the same; the nodes tell which. Stateless.
 */
final class Upgrade {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int REFUSED = 4;
    private static final int NEWER_FEATURES = 78;

    private Upgrade() {}

    /** Stops a node, installs the release, and waits until the node serves. */
    static void replace(TestNode node, Release release) {
        node.stop();
        node.install(release);
        node.restart();
    }

    static void transferLeadership(TestCluster cluster, TestNode node) {
        await(node + " leads")
                .atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(MusterException.class)
                .until(() -> admin(cluster).transferLeadership(node.name()).equals(node.name()));
    }

    /** Writes a snapshot, so that the next release on this node starts from it. */
    static void takeSnapshot(TestCluster cluster, TestNode node) {
        admin(cluster).takeSnapshot(node.endpoint());
    }

    /**
     * Upgrades all nodes of an earlier release and activates the feature level of the current one. While one member does
     * not support that level, the command is refused and changes nothing.
     */
    static void finish(TestCluster cluster) {
        TestNode upgraded = cluster.node(1);
        TestNode old = cluster.node(3);
        replace(upgraded, Release.current());
        replace(cluster.node(2), Release.current());
        transferLeadership(cluster, upgraded);
        NodeStatus earlier = old.status();
        int level = upgraded.status().supportedFeatureLevel();
        if (earlier.supportedFeatureLevel() < level) {
            assertThat(runFinishCommand(cluster, upgraded, REFUSED))
                    .contains("node n3", "runs version " + earlier.version(), "nothing was changed");
            assertThat(runFinishCommand(cluster, old, REFUSED)).contains("upgrade");
            assertThat(upgraded.status().featureLevel()).isEqualTo(earlier.featureLevel());
        }

        replace(old, Release.current());
        assertThat(runFinishCommand(cluster, upgraded, 0)).contains("feature level " + level + " is active");
        assertThat(upgraded.status().featureLevel()).isEqualTo(level);
    }

    /**
     * Starts the earlier release on a node after the upgrade. If it does not support the active feature level, it refuses to
     * start and does not change the data folder; otherwise it serves. Installs the current release again.
     *
     * @param supported the highest feature level that the earlier release supports
     */
    static void startEarlierRelease(TestCluster cluster, Release earlier, int supported) {
        TestNode node = cluster.followers().get(0);
        int active = node.status().featureLevel();
        node.stop();
        node.install(earlier);
        if (supported < active) {
            node.start();
            assertThat(node.awaitExit(TIMEOUT).code()).isEqualTo(NEWER_FEATURES);
            assertThat(node.logText()).contains("feature level " + active);
        } else {
            node.restart();
            node.stop();
        }
        node.install(Release.current());
        node.restart();
    }

    private static ClusterAdmin admin(TestCluster cluster) {
        return cluster.client(builder -> builder.requestTimeout(TIMEOUT)).cluster();
    }

    private static String runFinishCommand(TestCluster cluster, TestNode node, int code) {
        Child command = Release.startCurrent(
                cluster.folder(),
                "finish",
                "dev.muster.cli.Main",
                List.of(
                        "upgrade",
                        "finish",
                        "--timeout=" + TIMEOUT.toSeconds() + "s",
                        "--endpoints=" + node.endpoint()));
        assertThat(command.awaitExit(TIMEOUT).code()).as(command::output).isEqualTo(code);
        return command.output();
    }
}
