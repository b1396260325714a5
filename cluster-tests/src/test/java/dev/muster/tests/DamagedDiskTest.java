// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Exit;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.DataFiles;
import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Data folders that have lost or changed durable data. */
@ClusterTest
@Tag("system")
final class DamagedDiskTest {
    private static final int DATA_UNUSABLE = 77;
    private static final int SET_ASIDE = 79;
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(30);

    /**
     * The time until a write is included in the mark of durable log entries. The node writes the mark once per second.
     */
    private static final Duration MARK_TIME = Duration.ofMillis(2_500);

    @Test
    void nodeWithoutItsLogRefusesToStartAndRejoinsWithAnEmptyFolder(TestCluster cluster) {
        TestNode node = killFollowerAfterWrites(cluster);
        DataFiles.change(DataFiles.openSegment(node), file -> file.truncate(0));
        int logStart = node.logText().length();

        node.start();
        Exit exit = node.awaitExit(EXIT_TIMEOUT);

        assertThat(exit.code()).isEqualTo(DATA_UNUSABLE);
        assertThat(node.logText().substring(logStart)).contains("durable").contains("rejoin");
        assertThat(rejoin(cluster, node).code()).isZero();
        node.restart();
    }

    @Test
    void flippedBitInDurableDataIsReportedAndNeverServed(TestCluster cluster) {
        TestNode node = killFollowerAfterWrites(cluster);
        Path segment = DataFiles.openSegment(node);
        DataFiles.flipBit(segment, 300 * Byte.SIZE + 4);
        int logStart = node.logText().length();

        node.start();
        Exit exit = node.awaitExit(EXIT_TIMEOUT);

        assertThat(exit.code()).isEqualTo(DATA_UNUSABLE);
        assertThat(node.logText().substring(logStart))
                .contains(segment.toString())
                .contains("offset");
        node.wipe();
        node.restart();
    }

    @Test
    void partialEntryAtTheEndOfTheLogIsTruncated(TestCluster cluster) {
        TestNode node = killFollowerAfterWrites(cluster);
        DataFiles.appendPartialEntry(node);
        int logStart = node.logText().length();

        node.restart();

        await("the node logs the truncation")
                .untilAsserted(
                        () -> assertThat(node.logText().substring(logStart)).contains("removed the incomplete entry"));
    }

    @Test
    void nodeWithoutItsVoteDiscardsItsDataOnlyIfAMajorityRunsWithoutIt(TestCluster cluster) {
        TestNode node = killFollowerAfterWrites(cluster);
        TestNode other = cluster.followers().stream()
                .filter(follower -> follower != node)
                .findFirst()
                .orElseThrow();
        DataFiles.change(DataFiles.voteFile(node), file -> file.truncate(0));

        other.kill();
        node.start();
        assertThat(node.awaitExit(EXIT_TIMEOUT).code()).isEqualTo(DATA_UNUSABLE);

        other.restart();
        node.start();
        assertThat(node.awaitExit(EXIT_TIMEOUT).code()).isEqualTo(SET_ASIDE);
        node.restart();
    }

    private static Exit rejoin(TestCluster cluster, TestNode node) {
        List<String> arguments = List.of(
                "members",
                "rejoin",
                node.name(),
                "--data",
                node.data().toString(),
                "--endpoints",
                String.join(",", cluster.endpoints()));
        return Release.startCurrent(cluster.folder(), "rejoin", "dev.muster.cli.Main", arguments)
                .awaitExit(EXIT_TIMEOUT);
    }

    private static TestNode killFollowerAfterWrites(TestCluster cluster) {
        Workload writers = cluster.startWriters(2);
        await("the mark includes the writes").pollDelay(MARK_TIME).until(() -> true);
        writers.awaitMore(50);
        TestNode node = cluster.followers().get(0);
        node.kill();
        return node;
    }
}
