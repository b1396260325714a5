// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.tests.RawNode;
import dev.muster.tests.memory.Read.Call;
import dev.muster.tests.memory.Read.Outcome;
import dev.muster.v1.CreateKeyspaceRequest;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.KeepAliveRequest;
import dev.muster.v1.KeyspacesGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** No amount of data and no read ends a node with a heap of 256 MB. */
final class FullRegistryTest {
    private static final Logger LOG = LoggerFactory.getLogger(FullRegistryTest.class);
    private static final int AT_ONCE = 8;
    private static final String KEYSPACE = "numbers";

    /** Selects reads by a part of their names, to examine one of them. */
    private static final String READS = System.getProperty("memory.reads", "");

    /** How many of the calls at each node read their answers. The others stall. */
    private static final int READING = Integer.getInteger("memory.reading", 2);

    static Stream<Shape> shapes() {
        return Stream.of(Shape.values())
                .filter(shape -> shape.name().contains(System.getProperty("memory.shapes", "")));
    }

    @ParameterizedTest
    @MethodSource("shapes")
    @Tag("nightly")
    @Tag("timed")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void aFullClusterSurvivesEachReadAndRecovers(Shape shape) throws Exception {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try (TestCluster cluster = start(shape);
                RawNode raw = RawNode.at(cluster.awaitLeader().endpoint())) {
            long term = cluster.term();
            KeyspacesGrpc.newBlockingStub(raw.channel())
                    .create(CreateKeyspaceRequest.newBuilder().setName(KEYSPACE).build());
            List<RuntimeException> failedRenewals = renewEachSecond(raw, timer);
            int count = shape.fill(raw);
            LOG.info("{}: refused after {} instances", shape, count);

            InstanceKey first = shape.key(0);
            List<Read> reads =
                    new ArrayList<>(HttpRead.all(cluster.node(1), first.getService(), first.getId(), KEYSPACE));
            reads.addAll(GrpcRead.all(cluster.node(1), first.getService(), KEYSPACE));
            reads.add(new DnsRead(first.getService()));
            reads.removeIf(
                    read -> !Pattern.compile(READS).matcher(read.toString()).find());
            List<String> failedReads = new ArrayList<>();
            for (int i = 0; i < reads.size(); i++) {
                Read read = reads.get(i);
                try {
                    crowd(cluster, read);
                    alone(cluster.nodes().get(i % cluster.nodes().size()), read);
                    LOG.info("{}: {} passes", shape, read);
                } catch (RuntimeException | AssertionError e) {
                    LOG.error("{}: {} fails", shape, read, e);
                    failedReads.add(read + ": " + e);
                }
                assertThat(cluster.nodes()).as("after " + read).allMatch(TestNode::isUp);
            }

            TestNode follower = cluster.followers().get(0);
            follower.kill();
            follower.wipe();
            follower.restart();
            shape.remove(raw, count / 10);
            shape.register(raw, shape.perBatch());

            assertThat(failedReads).isEmpty();
            assertThat(failedRenewals).isEmpty();
            assertThat(cluster.term()).as("the term").isEqualTo(term);
            assertThat(cluster.nodes())
                    .allMatch(TestNode::isUp)
                    .noneMatch(node -> node.logText().contains("OutOf"));
            cluster.verify();
        } finally {
            timer.shutdownNow();
        }
    }

    private static TestCluster start(Shape shape) {
        TestCluster.Builder cluster = TestCluster.named(
                        "full-" + shape.name().toLowerCase(Locale.ROOT).replace('_', '-'))
                .release(Release.withHeap(256));
        // Three nodes and 24 clients share the processors, which separate hosts would not.
        Stream.of("election.timeout=5s", "eureka=on", "consul=on", "consul.registration=on", "dns=on", "xds=on")
                .forEach(cluster::setting);
        return cluster.start();
    }

    private static List<RuntimeException> renewEachSecond(RawNode raw, ScheduledExecutorService timer) {
        long lease = raw.leases()
                .grant(GrantLeaseRequest.newBuilder().setTtlMillis(20_000).build())
                .getLease();
        List<RuntimeException> failures = new CopyOnWriteArrayList<>();
        Runnable renewal = () -> {
            try {
                if (raw.leases()
                                .keepAlive(KeepAliveRequest.newBuilder()
                                        .addLeases(lease)
                                        .build())
                                .getUnknownCount()
                        > 0) {
                    failures.add(new IllegalStateException("the lease has ended"));
                }
            } catch (RuntimeException e) {
                failures.add(e);
            }
        };
        var _ = timer.scheduleWithFixedDelay(renewal, 1, 1, TimeUnit.SECONDS);
        return failures;
    }

    /** A client that stalls holds its memory longest, so all calls are in memory together. */
    private static void crowd(TestCluster cluster, Read read) {
        List<Call> calls = new ArrayList<>();
        try {
            for (int i = 0; i < AT_ONCE; i++) {
                cluster.nodes().forEach(node -> calls.add(read.start(node)));
            }
            List<CompletableFuture<?>> ends = new ArrayList<>();
            for (Call call : calls) {
                Runnable use = ends.size() < READING * cluster.nodes().size() ? call::finish : call::awaitBeginning;
                ends.add(CompletableFuture.runAsync(use, task -> new Thread(task).start()));
            }
            ends.forEach(CompletableFuture::join);
        } finally {
            calls.forEach(Call::close);
        }
    }

    /** The node may need a moment to notice that the other clients have gone. */
    private static void alone(TestNode node, Read read) {
        await(read + " is answered completely")
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(2))
                .until(() -> {
                    try (Call call = read.start(node)) {
                        return call.finish() == Outcome.COMPLETE;
                    }
                });
    }
}
