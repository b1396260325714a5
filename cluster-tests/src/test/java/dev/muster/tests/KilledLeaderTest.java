// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Listing;
import dev.muster.client.LookupResult;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.Workload;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leaders that are killed while clients write and renew their leases. See also {@link FailoverTimesTest}. */
@ClusterTest
final class KilledLeaderTest {

    @Test
    @Tag("integration")
    void killedLeaderIsReplacedAndNoRegistrationIsLost(TestCluster cluster) {
        Workload writers = cluster.startWriters(4).awaitMore(100);

        for (int kill = 0; kill < 2; kill++) {
            TestNode leader = cluster.awaitLeader();
            long term = leader.status().term();
            leader.kill();
            writers.awaitMore(100);
            assertThat(cluster.awaitLeader().status().term()).isGreaterThan(term);
            leader.restart();
        }

        // The check after each test looks for all acknowledged writes on each node.
    }

    @Test
    @Tag("integration")
    void noLeaseThatIsKeptAliveExpiresWhenTheLeaderIsKilledAgainAndAgain(TestCluster cluster) {
        String service = "kept-alive";
        Duration ttl = Duration.ofSeconds(3);
        for (int process = 0; process < 20; process++) {
            MusterClient client = cluster.client(builder -> builder.sessionTtl(ttl));
            for (int instance = 0; instance < 10; instance++) {
                client.register(ServiceInstance.of(service, "p" + process + "-" + instance)
                        .endpoint("grpc", "10.0.0.1", 8080));
            }
        }
        MusterClient observer = cluster.client();
        Map<String, Listing> before = listings(observer.lookup(service));
        assertThat(before).hasSize(200);

        for (int kill = 0; kill < 2; kill++) {
            TestNode leader = cluster.awaitLeader();
            leader.kill();
            cluster.awaitLeader();
            leader.restart();
        }

        // A new leader extends each lease to its full TTL, so this takes longer than the TTL.
        await("no instance expires, which would hold it or register it again with another revision and lease")
                .during(ttl.multipliedBy(2))
                .atMost(ttl.multipliedBy(3))
                .until(() -> {
                    LookupResult now = observer.lookup(service);
                    return now.held() == 0 && listings(now).equals(before);
                });
    }

    private static Map<String, Listing> listings(LookupResult result) {
        return result.instances().stream().collect(toMap(ServiceInstance::id, ServiceInstance::listing));
    }
}
