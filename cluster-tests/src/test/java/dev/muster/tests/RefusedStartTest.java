// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.testing.ClusterTest;
import dev.muster.testing.Exit;
import dev.muster.testing.JavaChild;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Nodes that must not start. Each one logs the reason in one line, exits with the code for this reason, and does not
 * affect the running nodes.
 */
@ClusterTest
final class RefusedStartTest {
    private static final String SERVER = "dev.muster.server.Main";
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(60);

    @Test
    void usedPortIsReported(TestCluster cluster) {
        TestNode running = cluster.node(1);
        JavaChild second = start(
                cluster, "port-taken", replace(running.arguments(), "--data=", "--data=" + newFolder(cluster, "port")));

        Exit exit = second.awaitExit(EXIT_TIMEOUT);

        assertThat(exit.code()).isEqualTo(75);
        assertThat(second.output())
                .contains("cannot listen at " + running.endpoint() + " for clients: another process uses the port")
                .doesNotContain("\tat ");
    }

    @Test
    void usedDataFolderIsReported(TestCluster cluster) {
        TestNode running = cluster.node(1);
        int port = cluster.sparePort();
        List<String> arguments = replace(running.arguments(), "--listen=", "--listen=127.0.0.1:" + port).stream()
                .map(argument -> argument.replace(running.endpoint(), "127.0.0.1:" + port))
                .toList();
        JavaChild second = start(cluster, "data-in-use", arguments);

        Exit exit = second.awaitExit(EXIT_TIMEOUT);

        assertThat(exit.code()).isEqualTo(73);
        assertThat(second.output()).contains(running.data().toString()).doesNotContain("\tat ");
    }

    @Tag("long")
    @Test
    void dataFolderOfAnotherClusterIsRefused(TestCluster cluster) {
        TestNode node = cluster.followers().get(0);
        node.stop();
        JavaChild other =
                start(cluster, "foreign-data", replace(node.arguments(), "--cluster=", "--cluster=elsewhere"));

        Exit exit = other.awaitExit(EXIT_TIMEOUT);

        assertThat(exit.code()).isEqualTo(76);
        assertThat(other.output()).contains("elsewhere").doesNotContain("\tat ");
    }

    @Test
    void peersOfAnotherClusterAreRefused(TestCluster cluster) {
        TestNode node = cluster.followers().get(0);
        node.stop();
        JavaChild other = start(
                cluster,
                "foreign-peers",
                replace(
                        replace(node.arguments(), "--cluster=", "--cluster=elsewhere"),
                        "--data=",
                        "--data=" + newFolder(cluster, "foreign")));

        Exit exit = other.awaitExit(EXIT_TIMEOUT);

        assertThat(exit.code()).isEqualTo(76);
        assertThat(other.output()).contains("elsewhere").doesNotContain("\tat ");
    }

    @Test
    void unknownSettingIsRefusedWithTheMostSimilarOne(TestCluster cluster) {
        List<String> arguments = new ArrayList<>(cluster.node(1).arguments());
        arguments.add("--snapshot.entrys=5");
        JavaChild process = start(cluster, "unknown-setting", arguments);

        Exit exit = process.awaitExit(EXIT_TIMEOUT);

        assertThat(exit.code()).isEqualTo(3);
        assertThat(process.output())
                .contains("snapshot.entrys")
                .contains("snapshot.entries")
                .doesNotContain("\tat ");
    }

    private static JavaChild start(TestCluster cluster, String name, List<String> arguments) {
        JavaChild child = JavaChild.start(cluster.folder(), name, SERVER, arguments);
        cluster.closedWithCluster(() -> {
            if (child.isAlive()) {
                child.kill();
            }
        });
        return child;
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
