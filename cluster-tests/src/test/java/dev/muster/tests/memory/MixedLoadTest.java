// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Scale;
import dev.muster.support.SeedRunner;
import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.tests.RawNode;
import dev.muster.v1.CreateKeyspaceRequest;
import dev.muster.v1.KeyspacesGrpc;
import dev.muster.v1.LookupRequest;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mixes all consumers of memory at three nodes of 256 MB, whose quota is full and whose past is full of losses. A seed
 * decides the kinds, sizes and nodes of the callers, but not how their calls interleave.
 */
@Tag("nightly")
@Tag("timed")
final class MixedLoadTest {
    private static final Logger LOG = LoggerFactory.getLogger(MixedLoadTest.class);
    private static final int SEEDS = Scale.of(1, 10);
    private static final int MAX_FURTHER_WAVES = 8;
    private static final String KEYSPACE = "numbers";
    private static final Shape LARGE = Shape.LARGE_METADATA;
    private static final String LARGE_SERVICE = LARGE.key(0).getService();

    /** Each seed has one wave of each kind. */
    private enum Wave {
        SESSIONS_WITH_LONG_REPLIES,
        SESSIONS_WITH_MANY_LOOKUPS,
        GRPC_WAITERS,
        HTTP_WAITERS,
        HTTP_HEADERS,
        HTTP_INCOMPLETE_BODIES,
        READERS_OF_EACH_KIND,
        READERS_OF_ONE_KIND
    }

    private final List<Read> reads = new ArrayList<>();
    private final List<HealthyClient> healthy = new ArrayList<>();

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void noNodeEndsAndAHealthyClientNoticesNothing() throws Exception {
        TestCluster.Builder settings = TestCluster.named("mixed").release(Release.withHeap(256));
        // Three nodes and hundreds of clients share the processors, which separate hosts would not.
        Stream.of("election.timeout=5s", "eureka=on", "consul=on", "consul.registration=on", "dns=on", "xds=on")
                .forEach(settings::setting);
        try (TestCluster cluster = settings.setting(Pods.SETTING).start()) {
            prepare(cluster);
            SeedRunner.of("memory.seed", seed -> run(cluster, seed)).run(SEEDS);

            for (TestNode node : cluster.nodes()) {
                await(node + " answers a large read again").until(() -> answersLargeRead(node));
            }
            healthy.forEach(HealthyClient::close);
            cluster.verify();
        }
    }

    /**
     * Reads a large answer once. Together with the caches that the waves have filled, it can open the circuit breaker,
     * which drops these caches and ends the answer. Any other truncated answer is an error.
     */
    private static boolean answersLargeRead(TestNode node) {
        long trips = Scrape.of(node).trips();
        try (Read.Call call = new HttpRead("/metrics/services", "text/plain").start(node)) {
            Read.Outcome outcome = call.finish();
            LOG.info("a large read at {}: {}", node.name(), outcome);
            return outcome == Read.Outcome.COMPLETE;
        } catch (UncheckedIOException e) {
            if (Scrape.of(node).trips() == trips) {
                throw e;
            }
            LOG.info("a large read at {}: ended by the circuit breaker", node.name());
            return false;
        }
    }

    private void prepare(TestCluster cluster) throws Exception {
        TestNode leader = cluster.awaitLeader();
        RawNode raw = cluster.closedWithCluster(RawNode.at(leader.endpoint()));
        KeyspacesGrpc.newBlockingStub(raw.channel())
                .create(CreateKeyspaceRequest.newBuilder().setName(KEYSPACE).build());
        GreedyCallers.holdLock(raw);
        cluster.nodes().forEach(node -> healthy.add(cluster.closedWithCluster(new HealthyClient(cluster, node))));
        LARGE.register(raw, 1_500);
        Pods pods = new Pods(leader, raw);
        pods.lose(50_000);
        pods.fill();
        healthy.forEach(HealthyClient::beginScraping);

        long past = raw.lookup(LookupRequest.newBuilder().setService("none").build())
                        .getHeader()
                        .getRevision()
                - 100;
        reads.addAll(HttpRead.all(leader, LARGE_SERVICE, LARGE.key(0).getId(), KEYSPACE));
        reads.add(new HttpRead("/v1/services/" + LARGE_SERVICE + "?at=" + past, "application/json"));
        reads.addAll(GrpcRead.all(leader, LARGE_SERVICE, KEYSPACE));
        reads.add(new DnsRead(LARGE_SERVICE));
    }

    /** Most waves hit one node, so that they add up there. Consecutive seeds take the nodes in turn. */
    private void run(TestCluster cluster, long seed) {
        Random random = new Random(seed);
        TestNode target = cluster.nodes().get(Math.floorMod(seed, 3));
        long refusalsBefore = refusals(target);
        List<Wave> waves = new ArrayList<>(List.of(Wave.values()));
        Collections.shuffle(waves, random);
        try (GreedyCallers callers = new GreedyCallers()) {
            for (Wave wave : waves) {
                TestNode node = random.nextInt(4) > 0 ? target : cluster.nodes().get(random.nextInt(3));
                send(wave, node, callers, random);
                assertHealthy(cluster, wave, node);
            }
            // A seed may have sent its large waves to other nodes, or early callers may have timed out meanwhile.
            for (int i = 0; i < MAX_FURTHER_WAVES && refusals(target) == refusalsBefore; i++) {
                send(Wave.HTTP_WAITERS, target, callers, random);
                assertHealthy(cluster, Wave.HTTP_WAITERS, target);
            }
            long refusals = refusals(target) - refusalsBefore;
            LOG.info(
                    "seed {} passes at {}: {} refusals, {} trips so far",
                    seed,
                    target.name(),
                    refusals,
                    Scrape.of(target).trips());
            assertThat(refusals).as("the load has reached a bound").isPositive();
            assertThat(cluster.nodes()).noneMatch(node -> node.logText().contains("OutOfMemory"));
        }
    }

    private static long refusals(TestNode node) {
        return Scrape.of(node).sum("muster_memory_refusals_total");
    }

    private void assertHealthy(TestCluster cluster, Wave wave, TestNode node) {
        awaitRounds();
        String step = "after " + wave + " at " + node.name();
        assertThat(cluster.nodes()).as(step).allMatch(TestNode::isUp);
        assertThat(healthy).as(step).flatMap(HealthyClient::failures).isEmpty();
    }

    private void send(Wave wave, TestNode node, GreedyCallers callers, Random random) {
        int count = wave == Wave.READERS_OF_EACH_KIND ? reads.size() : random.nextInt(40, 120);
        int bytes = random.nextInt(200_000, 1_000_000);
        Read read = reads.get(random.nextInt(reads.size()));
        LOG.info("{} times {} at {}", count, wave == Wave.READERS_OF_ONE_KIND ? read : wave, node.name());
        for (int i = 0; i < count; i++) {
            switch (wave) {
                case SESSIONS_WITH_LONG_REPLIES -> callers.stallSession(node, LARGE_SERVICE, 3);
                case SESSIONS_WITH_MANY_LOOKUPS -> callers.stallSession(node, "pods-6000", bytes / 125);
                case GRPC_WAITERS -> callers.waitForRevision(node, bytes);
                case HTTP_WAITERS -> callers.waitForLock(node, bytes);
                case HTTP_HEADERS -> callers.watchWithManyHeaders(node);
                case HTTP_INCOMPLETE_BODIES -> callers.sendIncompleteBody(node, bytes);
                case READERS_OF_EACH_KIND -> callers.stall(node, reads.get(i));
                case READERS_OF_ONE_KIND -> callers.stall(node, read);
            }
        }
    }

    /** Waits until each healthy client has begun and ended a round. */
    private void awaitRounds() {
        List<Integer> before = healthy.stream().map(HealthyClient::rounds).toList();
        for (int i = 0; i < healthy.size(); i++) {
            int wanted = before.get(i) + 2;
            await().until(healthy.get(i)::rounds, rounds -> rounds >= wanted);
        }
    }
}
