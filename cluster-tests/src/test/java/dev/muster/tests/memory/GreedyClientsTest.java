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
import dev.muster.v1.ClientFrame;
import dev.muster.v1.ClientHello;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.Request;
import dev.muster.v1.ServerFrame;
import dev.muster.v1.SessionsGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that make a node with a heap of 256 MB hold more than their answers: requests, earlier states, and events. */
@Tag("nightly")
@Tag("timed")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
final class GreedyClientsTest {
    private static final String JSON = "application/json";
    private static final Shape SHAPE = Shape.LARGE_METADATA;
    private static final String SERVICE = SHAPE.key(0).getService();

    private final TestCluster cluster = TestCluster.named("greedy")
            .setting(Pods.SETTING)
            .nodes(1)
            .release(Release.withHeap(256))
            .start();
    private final TestNode node = cluster.awaitLeader();
    private final RawNode raw = cluster.closedWithCluster(RawNode.at(node.endpoint()));

    @AfterEach
    void theNodeStillServes() {
        try (cluster) {
            assertThat(node.logText().lines())
                    .filteredOn(line -> line.contains("OutOf"))
                    .isEmpty();
            assertServes(raw);
        }
    }

    @Test
    void sessionsThatAskAndDoNotRead() {
        SHAPE.register(raw, 1);
        Request lookup = Request.newBuilder()
                .setLookup(LookupRequest.newBuilder().setService(SERVICE))
                .build();
        ClientFrame frame = ClientFrame.newBuilder()
                .setHello(ClientHello.newBuilder()
                        .setClientName("greedy")
                        .setGeneration(1)
                        .setTtlMillis(60_000))
                .addAllRequests(Collections.nCopies(30_000, lookup))
                .build();

        for (int i = 0; i < 80; i++) {
            RawNode client = cluster.closedWithCluster(RawNode.at(node.endpoint()));
            ClientCall<ClientFrame, ServerFrame> call =
                    client.channel().newCall(SessionsGrpc.getOpenMethod(), CallOptions.DEFAULT);
            call.start(new ClientCall.Listener<>() {}, new Metadata());
            call.sendMessage(frame);
            assertServes(client);
        }
    }

    @Test
    void waitersWithLargeBodies() {
        GreedyCallers.holdLock(raw);
        try (GreedyCallers callers = new GreedyCallers()) {
            for (int i = 0; i < 600; i++) {
                callers.waitForLock(node, 900_000);
                assertServes(raw);
            }

            Scrape metrics = Scrape.of(node);
            assertThat(metrics.trips())
                    .withFailMessage("only the circuit breaker has kept the node alive")
                    .isZero();
            assertThat(metrics.sum("muster_memory_refusals_total")).isPositive();
            await().until(() -> node.status().warnings().toString().contains("for lack of memory"));
        }
    }

    @Test
    void monitoringOfAFullRegistryThatHasLostManyPods() {
        Pods pods = new Pods(node, raw);
        pods.lose(50_000);
        pods.fill();

        for (String path :
                List.of("/metrics", "/metrics/services", "/v1/fleet", "/v1/fleet/hosts", "/metrics/services")) {
            assertThat(begin(path).finish()).as(path).isEqualTo(Outcome.COMPLETE);
        }

        Scrape metrics = Scrape.of(node);
        assertThat(metrics.sum("muster_fleet_hosts")).isGreaterThan(190_000);
        assertThat(metrics.trips()).isZero();
    }

    private static void assertServes(RawNode client) {
        assertThat(client.leases()
                        .grant(GrantLeaseRequest.newBuilder()
                                .setTtlMillis(60_000)
                                .build())
                        .getLease())
                .isPositive();
    }

    @Test
    void slowReadersOfAServiceThatIsReplacedAgainAndAgain() throws IOException {
        int count = SHAPE.fill(raw);
        long full = revision();
        List<InputStream> readers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            readers.add(cluster.closedWithCluster(
                    new HttpRead("/v1/services/" + SERVICE, JSON).open(node).getInputStream()));
            SHAPE.register(raw, count);
            readers.removeIf(GreedyClientsTest::isEndedWhileReadingAPart);
            if (i == 1) {
                assertThat(begin("/v1/services/" + SERVICE + "?at=" + full).finish())
                        .isEqualTo(Outcome.REFUSED);
            }
        }

        assertThat(readers).hasSizeBetween(1, 2);
        assertThat(readers.get(readers.size() - 1).transferTo(OutputStream.nullOutputStream()))
                .isPositive();
    }

    /** Reads more than the buffers of the system have, so that the node does not take the reader for a stalled one. */
    private static boolean isEndedWhileReadingAPart(InputStream reader) {
        try {
            reader.skipNBytes(10 << 20);
            return false;
        } catch (IOException ended) {
            return true;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"services", "explain"})
    void readersOfAPastThatDiffersInEverything(String route) {
        int count = SHAPE.fill(raw);
        long full = revision();
        SHAPE.register(raw, count);

        List<Call> readers = IntStream.range(0, 8)
                .mapToObj(i -> begin("/v1/" + route + "/" + SERVICE + "?at=" + (full + 40L * i)))
                .toList();
        readers.forEach(Call::awaitBeginning);

        assertThat(readers).map(Call::finish).contains(Outcome.COMPLETE);
    }

    private long revision() {
        return raw.lookup(LookupRequest.newBuilder().setService("none").build())
                .getHeader()
                .getRevision();
    }

    private Call begin(String path) {
        return cluster.closedWithCluster(new HttpRead(path, JSON).start(node));
    }
}
