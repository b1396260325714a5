// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.tests.RawNode;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.KeepAliveRequest;
import dev.muster.v1.UpdateRequest;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Writes, renews and scrapes at one node again and again, and records each failure. No call is repeated. */
final class HealthyClient implements AutoCloseable {
    private final TestNode node;
    private final RawNode raw;
    private final long lease;
    private final Registration registration;
    private final long incarnation;
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final AtomicInteger rounds = new AtomicInteger();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private volatile boolean scrapes;

    HealthyClient(TestCluster cluster, TestNode node) {
        this.node = node;
        this.raw = RawNode.at(node.endpoint());
        this.lease = raw.leases()
                .grant(GrantLeaseRequest.newBuilder().setTtlMillis(30_000).build())
                .getLease();
        this.registration = cluster.clientOf(node)
                .register(ServiceInstance.of("healthy", node.name()).endpoint("http", "127.0.0.1", 80));
        this.incarnation = registration.incarnation();
        var _ = timer.scheduleWithFixedDelay(this::round, 0, 250, TimeUnit.MILLISECONDS);
    }

    void beginScraping() {
        scrapes = true;
    }

    private void round() {
        try {
            InstanceKey.Builder key =
                    InstanceKey.newBuilder().setService("healthy").setId(node.name());
            raw.registry()
                    .update(UpdateRequest.newBuilder()
                            .setKey(key)
                            .setWeight(1 + rounds.get() % 100)
                            .build());
            assertThat(raw.leases()
                            .keepAlive(KeepAliveRequest.newBuilder()
                                    .addLeases(lease)
                                    .build())
                            .getUnknownList())
                    .isEmpty();
            assertThat(registration.incarnation())
                    .as("the incarnation of the Java client")
                    .isEqualTo(incarnation);
            if (scrapes && rounds.get() % 8 == 0) {
                assertThat(Scrape.of(node).sum("muster_members")).isEqualTo(3);
            }
        } catch (RuntimeException | AssertionError e) {
            failures.add(Instant.now() + " " + node.name() + ": " + e);
        }
        rounds.incrementAndGet();
    }

    int rounds() {
        return rounds.get();
    }

    List<String> failures() {
        return failures;
    }

    @Override
    public void close() {
        timer.shutdownNow();
        raw.close();
    }
}
