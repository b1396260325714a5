// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Change;
import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client that sends more requests than the nodes accept from one caller. */
@ClusterTest(embedded = true, tls = ClusterTest.Tls.REQUIRED, settings = "limit.requests=500")
final class OverloadTest {
    private static final int ROUNDS = 20;
    private static final int WRITES = 100;

    @Test
    @Tag("integration")
    void anOverloadIsSlowedDownAndLosesNeitherWritesNorLeases(TestCluster cluster) {
        MusterClient observer = cluster.client();
        try (MusterClient busy = cluster.client(
                builder -> builder.sessionTtl(Duration.ofSeconds(2)).requestTimeout(Duration.ofSeconds(60)))) {
            busy.register(instance("kept"));
            long start = System.nanoTime();
            for (int round = 0; round < ROUNDS; round++) {
                CompletableFuture.allOf(IntStream.range(0, WRITES)
                                .mapToObj(i -> busy.writeAsync(Change.register(instance("i" + i))))
                                .toArray(CompletableFuture[]::new))
                        .join();
            }

            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(1));
            assertThat(observer.lookup("busy").instances()).hasSize(101);
            // Not SESSION_EXPIRED: a client that gave up its first connection attempt may have left an unused session.
            assertThat(observer.events().list(EventQuery.all().types(EventType.INSTANCE_EXPIRED)))
                    .isEmpty();
        }
    }

    private static ServiceInstance instance(String id) {
        return ServiceInstance.of("busy", id).endpoint("http", "127.0.0.1", 80);
    }
}
