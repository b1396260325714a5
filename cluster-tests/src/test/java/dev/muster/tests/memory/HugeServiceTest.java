// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.cli.InProcessCli;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.testing.Release;
import dev.muster.testing.TcpProxy;
import dev.muster.testing.TestCluster;
import dev.muster.tests.RawNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A service whose list is longer than any message that a follower forwards. */
@Tag("nightly")
@Tag("timed")
@Timeout(300)
final class HugeServiceTest {
    private static final Shape SHAPE = Shape.LARGE_METADATA;
    private static final String SERVICE = SHAPE.key(0).getService();
    private static final int INSTANCES = 19_200;

    @TempDir
    private Path cache;

    @Test
    void lookupViewCommandAndDiskCacheHaveTheWholeListOfAFollower() throws IOException {
        try (TestCluster cluster = TestCluster.named("huge-service")
                .nodes(2)
                .release(Release.withHeap(512))
                .start()) {
            SHAPE.register(
                    cluster.closedWithCluster(RawNode.at(cluster.awaitLeader().endpoint())), INSTANCES);
            TcpProxy follower = cluster.closedWithCluster(
                    TcpProxy.create(cluster.followers().get(0).port()));
            Path file = cache.resolve("default@" + SERVICE + ".list");

            try (MusterClient client = client(cluster, follower)) {
                // With a session, a lookup begins in the stream that the follower forwards.
                client.register(ServiceInstance.of("reader", "a").endpoint("http", "127.0.0.1", 80));
                assertThat(client.lookup(SERVICE).instances().size()).isEqualTo(INSTANCES);
                assertThat(client.view(SERVICE).instances().size()).isEqualTo(INSTANCES);
                await().until(() -> Files.exists(file));
            }
            assertThat(Files.size(file)).isGreaterThan(64 << 20);

            InProcessCli.Result command = InProcessCli.run(
                    Map.of("MUSTER_ENDPOINTS", follower.endpoint()), "services", "get", SERVICE, "--timeout", "60s");
            assertThat(command.out()
                            .lines()
                            .filter(line -> line.contains("instance-"))
                            .count())
                    .as(command.err())
                    .isEqualTo(INSTANCES);

            follower.drop(TcpProxy.Direction.REPLIES);
            try (MusterClient client = client(cluster, follower)) {
                ServiceView stored = client.view(SERVICE);
                assertThat(stored.instances().size()).isEqualTo(INSTANCES);
                assertThat(stored.isFromDisk()).isTrue();
            }
        }
    }

    private MusterClient client(TestCluster cluster, TcpProxy link) {
        return cluster.clientOf(settings -> settings.endpoints(link.endpoint())
                .discovery(false)
                .diskCache(cache)
                .requestTimeout(Duration.ofSeconds(60)));
    }
}
