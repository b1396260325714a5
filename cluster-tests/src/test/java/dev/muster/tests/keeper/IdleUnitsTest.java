// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.StateHashes;
import dev.muster.testing.TestCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A keeper measures the memory of its units all the time, and tells the registry only of incidents. An embedded node would be
 * shared with other classes, and write when the sessions of their keepers expire.
 */
@ClusterTest(nodes = 1)
@Tag("system")
final class IdleUnitsTest {
    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    @Test
    void measurementsReachPsAndCauseNoWrite(TestCluster cluster) throws Exception {
        LeakingSpring.define(host, "spring", "bean");
        host.manifest("other", """
                argv: [/bin/sleep, '600']
                register: {service: other, endpoints: {http: {host: 127.0.0.1, port: auto}}}
                memory: {limit: 80MiB, cap: 80MiB}
                """);
        host.keeper(cluster);
        KeptUnit spring = new KeptUnit(host, "spring");
        KeptUnit other = new KeptUnit(host, "other");
        List.of(spring, other).forEach(KeptUnit::awaitReady);

        JsonObject status =
                await().until(other::status, each -> each.get("capHasNoEffect").getAsBoolean());
        assertThat(status.get("memoryLimitBytes").getAsLong()).isEqualTo(80 << 20);
        assertThat(host.send("{\"do\":\"ps\",\"maintenance\":true}"))
                .containsPattern("\"memoryBytes\":[1-9]")
                .doesNotContain("\"memoryBytes\":0");
        await().until(() -> !cluster.client().lookup("spring").instances().isEmpty());

        long revision = StateHashes.awaitQuiet(cluster).position().revision();
        await().during(Duration.ofSeconds(30))
                .pollInterval(Duration.ofSeconds(1))
                .failFast(() -> cluster.awaitLeader().status().position().revision() != revision)
                .until(() -> true);
    }
}
