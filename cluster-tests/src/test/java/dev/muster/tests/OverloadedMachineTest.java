// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.awaitility.Awaitility.await;

import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.support.Child;
import dev.muster.testing.HoldRegistration;
import dev.muster.testing.Overload;
import dev.muster.testing.ProcessLock;
import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Three nodes that all get a fifth of the time. With the configured election timeouts no leader would stay. */
@Tag("nightly")
@Timeout(240)
@ExtendWith(ProcessLock.class)
final class OverloadedMachineTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration LEASE = Duration.ofSeconds(10);

    /** A leader appears within this time, and stays as long. */
    private static final Duration STABLE = Duration.ofSeconds(60);

    @Test
    void oneLeaderStaysWritesSucceedAndLeasesEnd() {
        try (TestCluster cluster = TestCluster.named("overloaded").start()) {
            MusterClient client = cluster.client(builder -> builder.requestTimeout(PATIENCE));
            Child holder = Release.startCurrent(
                    cluster.folder(),
                    "holder",
                    HoldRegistration.class.getName(),
                    List.of(String.join(",", cluster.endpoints()), "held", "a", Long.toString(LEASE.toMillis())));
            cluster.closedWithCluster(holder::kill);
            holder.awaitOutput("STATE REGISTERED", PATIENCE);

            cluster.nodes().forEach(Overload::begin);
            awaitLeaderThatStays(cluster, client);

            await("the instance is listed while its holder runs")
                    .atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> client.lookup("held").instances().size() == 1);
            holder.kill();
            await("the lease ends")
                    .atMost(LEASE.plus(PATIENCE))
                    .ignoreExceptions()
                    .until(() -> client.lookup("held").instances().isEmpty());
        }
    }

    /** A term has at most one leader, so the leader stays as long as the term. */
    private record Leader(String node, long term) {}

    /** Waits for a leader that accepts every write for the whole time, one each second. */
    private static void awaitLeaderThatStays(TestCluster cluster, MusterClient client) {
        AtomicReference<Leader> leader = new AtomicReference<>(new Leader("", 0));
        AtomicLong since = new AtomicLong(System.nanoTime());
        AtomicInteger writes = new AtomicInteger();
        await("one leader for " + STABLE)
                .atMost(STABLE.multipliedBy(2))
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> {
                    Leader newest = newestLeader(cluster, leader.get());
                    if (!newest.equals(leader.getAndSet(newest)) || !accepts(client, writes.incrementAndGet())) {
                        since.set(System.nanoTime());
                    }
                    return System.nanoTime() - since.get() >= STABLE.toNanos();
                });
    }

    /** Returns the leader of the highest term that a node reports. Most nodes are stopped at any time and do not answer. */
    private static Leader newestLeader(TestCluster cluster, Leader known) {
        return cluster.nodes().stream()
                .flatMap(node -> node.findStatus().stream())
                .map(status -> new Leader(status.leader(), status.term()))
                .filter(leader -> leader.term() > known.term() || known.node().isEmpty())
                .max(Comparator.comparingLong(Leader::term).thenComparing(Leader::node))
                .orElse(known);
    }

    private static boolean accepts(MusterClient client, int number) {
        try {
            client.register(ServiceInstance.of("orders", "orders-" + number).endpoint("grpc", "10.0.0.5", 8080));
            return true;
        } catch (MusterException notAcknowledged) {
            return false;
        }
    }
}
