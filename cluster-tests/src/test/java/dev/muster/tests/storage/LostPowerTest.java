// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.EventQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.RegistryEvent;
import dev.muster.client.ServiceInstance;
import dev.muster.core.Limits;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.DataFiles;
import dev.muster.testing.FaultyDisk;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/**
 * A node does not fsync its event files after each event. After a power loss of all nodes, the lost events must still
 * be in the state or in the log, or the node must have made them durable before they were removed from both. The log is
 * short in this test.
 */
@Tag("system")
@Tag("timed")
@ClusterTest(badDisks = true, settings = "log.keep-bytes=0")
@TestMethodOrder(OrderAnnotation.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
final class LostPowerTest {
    /** The number of events that the state retains. */
    private static final int EVENTS_IN_STATE = Limits.defaultSettings().getMaxEvents();

    private static final int BATCH = 128;
    private static final int KILLS = 3;

    /**
     * The number of events of one process. After half of the events that the state retains, a process makes its event
     * files durable. This is less, but all processes together create more events than the state retains.
     */
    private static final int EVENTS_PER_PROCESS = EVENTS_IN_STATE * 9 / 20;

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /**
     * After all disks were replaced in turn, the nodes have only fetched copies of the older events. The copies must be
     * durable although there are only a few of them.
     */
    @Test
    @Order(1)
    void eventsFetchedFromOtherNodesSurvive(TestCluster cluster) {
        makeEvents(cluster, EVENTS_IN_STATE + EVENTS_IN_STATE / 4);
        makeEvents(cluster, 1);
        for (TestNode node : cluster.nodes()) {
            long before = DataFiles.eventBytes(node);
            node.kill();
            node.wipe();
            node.restart();
            await(node + " has fetched all events")
                    .ignoreException(UncheckedIOException.class)
                    .atMost(TIMEOUT)
                    .until(() -> DataFiles.eventBytes(node) >= before);
        }
        assertPowerLossLosesNoEvent(cluster);
    }

    @Test
    @Order(2)
    void eventsThatTheStateNoLongerRetainsSurvive(TestCluster cluster) {
        makeEvents(cluster, EVENTS_IN_STATE + EVENTS_IN_STATE / 2);
        assertPowerLossLosesNoEvent(cluster);
    }

    /** A new process does not know which events of its predecessor are durable. */
    @Test
    @Order(3)
    void eventsOfKilledProcessesSurvive(TestCluster cluster) {
        for (int kill = 0; kill < KILLS; kill++) {
            makeEvents(cluster, EVENTS_PER_PROCESS);
            cluster.nodes().parallelStream().forEach(TestNode::kill);
            startAll(cluster);
        }
        assertPowerLossLosesNoEvent(cluster);
    }

    /** Creates at least this many events, and then a snapshot on each node. */
    private static void makeEvents(TestCluster cluster, int count) {
        cluster.nodes().forEach(FaultyDisk::of);
        MusterClient client = cluster.client();
        List<Change> batch = IntStream.range(0, BATCH)
                .<Change>mapToObj(i ->
                        Change.register(ServiceInstance.of("forgotten", "i" + i).endpoint("grpc", "10.0.0.1", 8080)))
                .toList();
        for (long end = lastSequence(client) + count; lastSequence(client) < end; ) {
            client.writeAll(batch);
        }
        cluster.nodes().forEach(node -> cluster.admin().takeSnapshot(node.endpoint()));
    }

    private static void assertPowerLossLosesNoEvent(TestCluster cluster) {
        MusterClient client = cluster.client();
        List<Long> before = sequences(client);
        assertThat(before).hasSizeGreaterThan(EVENTS_IN_STATE);
        List<FaultyDisk> disks = cluster.nodes().stream().map(FaultyDisk::of).toList();
        disks.forEach(FaultyDisk::losePower);
        cluster.nodes().parallelStream().forEach(TestNode::kill);
        disks.forEach(FaultyDisk::repair);
        startAll(cluster);
        Set<Long> lost = new TreeSet<>(before);
        sequences(client).forEach(lost::remove);
        assertThat(lost).isEmpty();
    }

    private static void startAll(TestCluster cluster) {
        cluster.nodes().forEach(TestNode::start);
        cluster.awaitReady();
    }

    private static long lastSequence(MusterClient client) {
        return client.events()
                .list(EventQuery.all().newestFirst(true))
                .findFirst()
                .orElseThrow()
                .sequence();
    }

    private static List<Long> sequences(MusterClient client) {
        return client.events()
                .list(EventQuery.all())
                .map(RegistryEvent::sequence)
                .toList();
    }
}
