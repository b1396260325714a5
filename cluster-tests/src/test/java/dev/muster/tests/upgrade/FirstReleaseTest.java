// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Change;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.ProcessLock;
import dev.muster.testing.Release;
import dev.muster.testing.StateHashes;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** A cluster that release 0.1.0 has founded accepts nodes of this release, and is upgraded to it in one step. */
@Tag("nightly")
@ExtendWith(ProcessLock.class)
final class FirstReleaseTest {
    private static final String SERVICE = "orders";

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void clusterOfTheFirstReleaseIsRolledBackAndUpgraded() throws IOException, InterruptedException {
        Release first = EarlierRelease.first();
        try (TestCluster cluster =
                TestCluster.named("first-release").release(first).start()) {
            TestNode joined = cluster.followers().get(0);
            int firstLevel = joined.status().supportedFeatureLevel();
            register(cluster, "a");

            Upgrade.replace(joined, Release.current());
            assertListedOnEachNode(cluster, "a");
            Upgrade.transferLeadership(cluster, joined);
            register(cluster, "b");
            assertListedOnEachNode(cluster, "a", "b");

            Upgrade.takeSnapshot(cluster, joined);
            Upgrade.replace(joined, first);
            register(cluster, "c");
            assertListedOnEachNode(cluster, "a", "b", "c");

            Upgrade.finish(cluster);
            Upgrade.startEarlierRelease(cluster, first, firstLevel);
            register(cluster, "d");
            assertListedOnEachNode(cluster, "a", "b", "c", "d");
        }
    }

    private static void register(TestCluster cluster, String id) {
        var _ = cluster.client()
                .writeDirect(Change.register(ServiceInstance.of(SERVICE, id).endpoint("http", "10.0.0.1", 80)));
    }

    private static void assertListedOnEachNode(TestCluster cluster, String... ids) {
        StateHashes.awaitEqual(cluster);
        assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(
                                cluster.clientOf(node).lookup(SERVICE).instances())
                        .extracting(ServiceInstance::id)
                        .containsExactlyInAnyOrder(ids));
    }
}
