// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.tests.RawNode;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.LookupRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The buffers of clients that do not read, measured in real nodes. */
@Tag("system")
@Tag("timed")
final class DirectMemoryTest {
    private static final Shape SHAPE = Shape.LARGE_METADATA;
    private static final String SERVICE = SHAPE.key(0).getService();
    private static final String DIRECT = "jvm_buffer_pool_used_bytes{pool=\"direct\"";

    @Test
    void forwardedSessionsKeepTheirFollowerWithinItsBudget() {
        try (TestCluster cluster = TestCluster.named("forwarded")
                        .release(Release.withHeap(256))
                        .setting("election.timeout=3s")
                        .start();
                RawNode raw = RawNode.at(cluster.followers().get(0).endpoint());
                GreedyCallers callers = new GreedyCallers()) {
            TestNode follower = cluster.followers().get(0);
            SHAPE.register(raw, 1);

            for (int i = 0; i < 350; i++) {
                callers.stallSession(follower, SERVICE, 150);
                write(raw);
            }

            Scrape metrics = Scrape.of(follower);
            assertThat(metrics.sum(DIRECT)).isBetween(20L << 20, metrics.sum("muster_memory_budget_bytes"));
            assertThat(metrics.trips()).isZero();
        }
    }

    /** The budget does not know this limit of the JVM, so only a measurement protects the node. */
    @Test
    void theCircuitBreakerOpensBeforeDirectMemoryRunsOutAndClosesAgain() {
        Release release = Release.withHeap(256).with("-XX:MaxDirectMemorySize=128m");
        try (TestCluster cluster =
                        TestCluster.named("direct").nodes(1).release(release).start();
                RawNode raw = RawNode.at(cluster.awaitLeader().endpoint());
                GreedyCallers callers = new GreedyCallers()) {
            TestNode node = cluster.node(1);
            SHAPE.register(raw, 400);

            await().until(() -> {
                callers.stallSession(node, SERVICE, 2);
                write(raw);
                return Scrape.of(node).trips() > 0;
            });
            await().until(() -> node.logText().contains("circuit breaker has closed"));

            assertThat(node.logText())
                    .contains("circuit breaker is open, because its direct memory", "evicting a call of /127.0.0.1");
            assertThat(Scrape.of(node).sum("muster_memory_failed_allocations_total"))
                    .isZero();
            assertThat(raw.lookup(LookupRequest.newBuilder().setService(SERVICE).build())
                            .getInstancesCount())
                    .isEqualTo(400);
        }
    }

    private static void write(RawNode raw) {
        raw.leases().grant(GrantLeaseRequest.newBuilder().setTtlMillis(60_000).build());
    }
}
