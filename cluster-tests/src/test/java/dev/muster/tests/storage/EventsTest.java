// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.Consistency;
import dev.muster.client.EventPair;
import dev.muster.client.EventQuery;
import dev.muster.client.EventStream;
import dev.muster.client.EventType;
import dev.muster.client.Failover;
import dev.muster.client.InstanceKey;
import dev.muster.client.LookupResult;
import dev.muster.client.Moment;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.RegistryEvent;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSummary;
import dev.muster.support.Child;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.DataFiles;
import dev.muster.testing.Release;
import dev.muster.testing.StateHashes;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.UnfinishedEventPair;
import dev.muster.testing.Workload;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The event log. The cluster purges its log after each snapshot, so a wiped node needs a snapshot installation. */
@ClusterTest(
        embedded = true,
        settings = {"snapshot.entries=100", "log.segment=64KiB", "log.keep-bytes=0"})
final class EventsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    @Tag("system")
    @Timeout(value = 2, unit = TimeUnit.MINUTES)
    void allNodesHaveTheSameEventsAfterKilledLeadersAndAWipedNode(TestCluster cluster) {
        killLeaders(cluster, 2);
    }

    @Test
    @Tag("nightly")
    @Tag("timed")
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void allNodesHaveTheSameEventsAfterTenKilledLeadersAndAWipedNode(TestCluster cluster) {
        killLeaders(cluster, 10);
    }

    @Test
    void appendedEventsAreLoggedOnceAlthoughTheLeaderIsKilled(TestCluster cluster) {
        MusterClient client = cluster.client();
        for (int i = 0; i < 60; i++) {
            if (i == 20) {
                cluster.awaitLeader().kill();
            }
            client.events().append("deployed", "release " + i, Optional.of(InstanceKey.of("orders", "a")));
        }

        List<RegistryEvent> appended = client.events()
                .list(EventQuery.all().types(EventType.CLIENT).service("orders"))
                .toList();

        assertThat(appended)
                .extracting(RegistryEvent::cause)
                .containsExactlyElementsOf(
                        LongStream.range(0, 60).mapToObj(i -> "release " + i).toList());
        assertThat(appended).extracting(RegistryEvent::kind).containsOnly("deployed");
    }

    @Test
    void historicalListsAreTheSameOnAllNodesAfterAKilledLeader(TestCluster cluster) {
        compareHistoricalLists(cluster, 60);
    }

    @Test
    @Tag("nightly")
    @Tag("timed")
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void thousandHistoricalListsAreTheSameOnAllNodes(TestCluster cluster) {
        compareHistoricalLists(cluster, 1000);
    }

    /**
     * Records lists at this many revisions, kills the leader halfway, and then reads all of these lists again on each
     * node.
     */
    private static void compareHistoricalLists(TestCluster cluster, int lists) {
        MusterClient client = cluster.client();
        Map<Long, List<ServiceSummary>> recorded = new TreeMap<>();
        for (int i = 0; i < lists; i++) {
            String id = "i" + i % 7;
            Change change = i % 3 == 2
                    ? Change.deregister(InstanceKey.of("s" + i % 4, id))
                    : Change.register(ServiceInstance.of("s" + i % 4, id).endpoint("grpc", "10.0.0.1", 8080));
            try {
                client.write(change);
            } catch (MusterException notRegistered) {
                assertThat(notRegistered.reason()).isEqualTo(MusterException.Reason.NOT_FOUND);
            }
            LookupResult current = client.lookup("s0");
            recorded.put(
                    current.position().revision(),
                    client.services("", Consistency.LINEARIZABLE).toList());
            if (i == lists / 2) {
                TestNode leader = cluster.awaitLeader();
                leader.kill();
                cluster.awaitLeader();
                leader.restart();
            }
        }
        awaitLastEvent(cluster, client);

        for (TestNode node : cluster.nodes()) {
            MusterClient reader = cluster.clientOf(node);
            recorded.forEach((revision, list) -> assertThat(reader.services("", Consistency.LOCAL, Moment.of(revision)))
                    .as(node.name() + " at revision " + revision)
                    .containsExactlyElementsOf(list));
        }
    }

    @Test
    void leaderChangeIsLoggedWithTheDetailsOfTheFailover(TestCluster cluster) {
        MusterClient client = cluster.client();
        client.write(Change.register(ServiceInstance.of("orders", "a").endpoint("grpc", "10.0.0.1", 8080)));
        TestNode killed = cluster.awaitLeader();
        long term = cluster.term();
        long start = System.nanoTime();
        killed.kill();
        client.write(Change.register(ServiceInstance.of("orders", "b").endpoint("grpc", "10.0.0.1", 8081)));
        Duration outage = Duration.ofNanos(System.nanoTime() - start);

        RegistryEvent leaderChange = client.events()
                .list(EventQuery.all().types(EventType.LEADER_CHANGED).newestFirst(true))
                .findFirst()
                .orElseThrow();
        Failover failover = leaderChange.failover().orElseThrow();
        assertThat(failover.oldLeader()).isEqualTo(killed.name()).isNotEqualTo(leaderChange.actor());
        assertThat(failover.oldTerm()).isEqualTo(term).isLessThan(leaderChange.term());
        assertThat(failover.silence())
                .as("since the last contact, at most one heartbeat interval and one check before the kill")
                .isPositive()
                .isLessThan(outage.plus(Duration.ofSeconds(1)));
        assertThat(failover.election()).isBetween(Duration.ZERO, failover.silence());
        assertThat(failover.leases()).isPositive();
        assertThat(client.events().list(EventQuery.all().fromSequence(leaderChange.sequence() + 1)))
                .as("the first write of the term")
                .filteredOn(event -> event.key().equals(Optional.of(InstanceKey.of("default", "orders", "b"))))
                .isNotEmpty();
        killed.restart();
    }

    @Test
    @Tag("system")
    void eventPairOfAKilledClientIsClosedByItsNextProcess(TestCluster cluster) {
        EventPair.Name name = new EventPair.Name("host-1", "incident-1");
        Child keeper = Release.startCurrent(
                cluster.folder(),
                "keeper",
                UnfinishedEventPair.class.getName(),
                List.of(String.join(",", cluster.endpoints()), name.owner(), name.id()));
        cluster.closedWithCluster(keeper::kill);
        keeper.awaitOutput("BEGUN", TIMEOUT);
        MusterClient next = cluster.client();
        long lastEvent = next.events()
                .list(EventQuery.all().types(EventType.CLIENT).newestFirst(true))
                .findFirst()
                .orElseThrow()
                .sequence();
        keeper.kill();
        await("the session of the killed client has expired")
                .atMost(TIMEOUT)
                .until(() -> next.events()
                        .list(EventQuery.all().types(EventType.SESSION_EXPIRED).fromSequence(lastEvent))
                        .findFirst()
                        .isPresent());
        cluster.awaitLeader().kill();

        long end = next.events().end(name, "started", "by the next process", Optional.empty());
        assertThatThrownBy(() -> next.events().end(name, "started", "once more", Optional.empty()))
                .hasMessageContaining("pair host-1/incident-1 is not open");
        List<RegistryEvent> logged = next.events()
                .list(EventQuery.all().types(EventType.CLIENT, EventType.CLIENT_INTERRUPTED))
                .filter(event -> event.pair().map(EventPair::name).equals(Optional.of(name)))
                .toList();
        assertThat(logged).hasSize(2);
        assertThat(logged.get(1).sequence()).isEqualTo(end);
        assertThat(logged.get(1).pair())
                .contains(
                        new EventPair(name, EventPair.Part.AFTER, logged.get(0).sequence()));
    }

    private static void killLeaders(TestCluster cluster, int kills) {
        MusterClient reader = cluster.client();
        Queue<RegistryEvent> received = new ConcurrentLinkedQueue<>();
        try (EventStream tail = reader.events().tail(EventQuery.all().fromSequence(1), received::add)) {
            exceedEventsOfASnapshot(cluster.client());
            Workload writers = cluster.startWriters(4);
            TestNode wiped = cluster.node(1);
            for (int kill = 0; kill < kills; kill++) {
                writers.awaitMore(100);
                TestNode leader = cluster.awaitLeader();
                leader.kill();
                if (kill == 1) {
                    leader.wipe();
                    wiped = leader;
                }
                writers.awaitMore(50);
                leader.restart();
            }
            writers.stop();
            long last = awaitLastEvent(cluster, reader);

            await("the tail has event " + last)
                    .atMost(TIMEOUT)
                    .until(() -> received.stream().anyMatch(event -> event.sequence() >= last));
            assertThat(received)
                    .extracting(RegistryEvent::sequence)
                    .startsWith(LongStream.rangeClosed(1, last).boxed().toArray(Long[]::new))
                    .isSorted()
                    .doesNotHaveDuplicates();
            assertThat(tail.ended()).isNotDone();
            List<RegistryEvent> logged =
                    received.stream().filter(event -> event.sequence() <= last).toList();
            for (TestNode node : cluster.nodes()) {
                assertThat(localEvents(cluster, node, last)).as(node.name()).isEqualTo(logged);
            }
            assertHasAllEventFiles(cluster, wiped);
            assertThat(logged)
                    .filteredOn(event -> event.type() == EventType.LEADER_CHANGED)
                    .hasSizeGreaterThan(kills)
                    .extracting(RegistryEvent::actor)
                    .containsAnyElementsOf(List.of("n1", "n2", "n3"))
                    .doesNotContain("");
        }
    }

    /** Creates more events than a snapshot contains. */
    private static void exceedEventsOfASnapshot(MusterClient client) {
        List<Change> all = IntStream.range(0, 128)
                .<Change>mapToObj(
                        i -> Change.register(ServiceInstance.of("many", "i" + i).endpoint("grpc", "10.0.0.1", 8080)))
                .toList();
        for (int i = 0; i < 90; i++) {
            client.writeAll(all);
        }
    }

    /**
     * The event files of the node contain all events. A query cannot show this, because nodes also return events of
     * other nodes.
     */
    private static void assertHasAllEventFiles(TestCluster cluster, TestNode node) {
        TestNode other = cluster.nodes().stream()
                .filter(each -> each != node)
                .findFirst()
                .orElseThrow();
        await(node + " has fetched all events")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(DataFiles.eventBytes(node))
                        .isEqualTo(DataFiles.eventBytes(other))
                        .isGreaterThan(1_000_000));
    }

    /** Waits until all nodes have the same state. Returns the sequence number of the last event. */
    private static long awaitLastEvent(TestCluster cluster, MusterClient reader) {
        StateHashes.awaitEqual(cluster);
        return reader.events()
                .list(EventQuery.all().newestFirst(true))
                .findFirst()
                .orElseThrow()
                .sequence();
    }

    /** Returns the events that this node returns without asking other nodes. */
    private static List<RegistryEvent> localEvents(TestCluster cluster, TestNode node, long last) {
        return cluster.clientOf(node)
                .events()
                .list(EventQuery.all().consistency(Consistency.LOCAL).fromSequence(1))
                .filter(event -> event.sequence() <= last)
                .toList();
    }
}
