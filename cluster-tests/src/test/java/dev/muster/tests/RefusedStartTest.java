// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.support.Child;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.ProcessNode;
import dev.muster.testing.Release;
import dev.muster.testing.RunningNode;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes that must not start. Each one logs the reason in one line, exits with the code for this reason, and does not
 * affect the running nodes.
 */
@ClusterTest(embedded = true)
final class RefusedStartTest {
    private static final String SERVER = "dev.muster.server.Main";
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(60);

    @Test
    void usedPortIsReported(TestCluster cluster) {
        TestNode running = cluster.node(1);
        List<String> arguments = replace(running.arguments(), "--data=", "--data=" + newFolder(cluster, "port"));

        assertRefused(
                start(cluster, "port-taken", arguments),
                75,
                "cannot listen at " + running.endpoint() + " for clients: another process uses the port");
    }

    /** A process: its exit code is real, and only the lock of the operating system can keep it out. */
    @Test
    void usedDataFolderIsReported(TestCluster cluster) {
        TestNode running = cluster.node(1);
        String address = "127.0.0.1:" + cluster.sparePort();
        List<String> arguments = running.arguments().stream()
                .map(argument -> argument.replace(running.endpoint(), address))
                .toList();

        assertRefused(
                new ProcessNode(Release.startCurrent(cluster.folder(), "data-in-use", SERVER, arguments)),
                73,
                running.data() + " is used by another running node");
    }

    @Test
    void dataFolderOfAnotherClusterIsRefused(TestCluster cluster) {
        TestNode node = cluster.followers().get(0);
        node.stop();

        assertRefused(
                start(cluster, "foreign-data", inAnotherCluster(node)),
                76,
                "not to node " + node + " of cluster elsewhere");
    }

    @Test
    void peersOfAnotherClusterAreRefused(TestCluster cluster) {
        TestNode node = cluster.followers().get(0);
        node.stop();
        List<String> arguments = replace(inAnotherCluster(node), "--data=", "--data=" + newFolder(cluster, "foreign"));

        assertRefused(start(cluster, "foreign-peers", arguments), 76, "elsewhere");
    }

    @Tag("system")
    @Test
    void unknownSettingIsRefusedWithTheMostSimilarOne(@TempDir Path folder) {
        Child process = Release.startCurrent(
                folder, "unknown-setting", SERVER, List.of("--data=" + folder.resolve("data"), "--snapshot.entrys=5"));

        assertRefused(new ProcessNode(process), 3, "snapshot.entrys", "snapshot.entries");
    }

    private static RunningNode start(TestCluster cluster, String name, List<String> arguments) {
        return RunningNode.start(cluster.folder(), name, arguments);
    }

    private static void assertRefused(RunningNode node, int code, String... reason) {
        assertThat(node.awaitExit(EXIT_TIMEOUT).code()).isEqualTo(code);
        assertThat(node.log()).content(StandardCharsets.UTF_8).contains(reason).doesNotContain("\tat ");
    }

    private static List<String> inAnotherCluster(TestNode node) {
        return replace(node.arguments(), "--cluster=", "--cluster=elsewhere");
    }

    private static Path newFolder(TestCluster cluster, String name) {
        return cluster.folder().resolve("data-" + name);
    }

    private static List<String> replace(List<String> arguments, String prefix, String replacement) {
        return arguments.stream()
                .map(argument -> argument.startsWith(prefix) ? replacement : argument)
                .toList();
    }
}
