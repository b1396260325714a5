// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.support.Exit;
import dev.muster.testing.ProcessLock;
import dev.muster.testing.Release;
import dev.muster.testing.StateHashes;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Two of three nodes have lost their disks permanently. */
@Tag("system")
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@ExtendWith(ProcessLock.class)
final class RecoverTest {
    private static final String RECOVER = "dev.muster.server.recover.Main";
    private static final int IN_USE = 73;
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(30);

    @Test
    void newClusterStartsWithTheDataOfTheLastDisk() {
        try (TestCluster cluster =
                TestCluster.named("recover").setting("snapshot.entries=100").start()) {
            Workload writers = cluster.startWriters(4).awaitMore(500);
            writers.stop();
            StateHashes.awaitEqual(cluster);
            TestNode survivor = cluster.followers().get(0);
            Path backup = cluster.folder().resolve("left.backup");
            assertThat(recover(cluster, backup, survivor).code()).isEqualTo(IN_USE);

            cluster.nodes().parallelStream().forEach(TestNode::kill);
            cluster.nodes().stream().filter(node -> node != survivor).forEach(TestNode::wipe);
            assertThat(recover(cluster, backup, survivor).code()).isZero();

            survivor.wipe();
            cluster.restore(backup);
            cluster.writeOutcomes().verify(cluster);
        }
    }

    private static Exit recover(TestCluster cluster, Path backup, TestNode survivor) {
        List<String> arguments =
                List.of(backup.toString(), "--data", survivor.data().toString());
        return Release.startCurrent(cluster.folder(), "recover", RECOVER, arguments)
                .awaitExit(EXIT_TIMEOUT);
    }
}
