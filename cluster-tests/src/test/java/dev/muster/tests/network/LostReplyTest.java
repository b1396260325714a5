// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.EventQuery;
import dev.muster.client.InstanceKey;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.client.WriteResult;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.LogFiles;
import dev.muster.testing.Network;
import dev.muster.testing.StateHashes;
import dev.muster.testing.SteadyWrites;
import dev.muster.testing.TcpProxy.Direction;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Writes that are executed although their responses are lost. The client sends them again. */
@ClusterTest(
        embedded = true,
        badNetwork = true,
        settings = {"snapshot.entries=100", "log.segment=64KiB", "log.keep-bytes=0"})
final class LostReplyTest {
    private static final int WRITES = 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    @Test
    void writeWhoseReplyIsLostIsAppliedOnce(TestCluster cluster) {
        Network network = cluster.network();
        MusterClient client = clientBehind(network, cluster);
        write(client, "before", 1).forEach(CompletableFuture::join);
        // The cluster can have many thousand events of another test.
        long newest = client.events()
                .list(EventQuery.all().newestFirst(true))
                .findFirst()
                .orElseThrow()
                .sequence();
        EventQuery ownEvents = EventQuery.all().fromSequence(newest);
        for (int round = 0; round < 3; round++) {
            long before = StateHashes.awaitQuiet(cluster).position().revision();
            long dropped = loseReplies(network);
            List<CompletableFuture<WriteResult>> writes = write(client, "round" + round, WRITES);
            awaitRevision(cluster, before + WRITES);

            healAfterALoss(network, dropped);

            assertAppliedOnce(cluster, "round" + round, writes, before);
            StateHashes.awaitEqual(cluster);
            assertThat(cluster.client().events().list(ownEvents.service("round" + round)))
                    .as("each write changed its service once")
                    .hasSize(WRITES);
        }
    }

    @Test
    @Tag("system")
    void retriedWriteIsAppliedOnceByANodeWithAnInstalledSnapshot(TestCluster cluster) {
        Network network = cluster.network();
        MusterClient client = clientBehind(network, cluster);
        write(client, "before", 1).forEach(CompletableFuture::join);
        TestNode follower = cluster.followers().get(0);
        follower.kill();
        LogFiles followerLog = LogFiles.of(follower);
        long before = cluster.awaitLeader().status().position().revision();
        long dropped = loseReplies(network);
        List<CompletableFuture<WriteResult>> writes = write(client, "snapshot", WRITES);
        awaitRevision(cluster, before + WRITES);
        SteadyWrites otherWrites = cluster.startSteadyWrites(500).awaitMore(1_000);
        LogFiles.awaitPurged(cluster, followerLog.last() + 1);
        otherWrites.stop();

        follower.restart();
        StateHashes.awaitEqual(cluster);
        cluster.clientOf(cluster.awaitLeader()).cluster().transferLeadership(follower.name());
        cluster.awaitLeader(node -> node == follower);
        healAfterALoss(network, dropped);

        assertAppliedOnce(cluster, "snapshot", writes, before);
    }

    @Test
    void writeWhoseRequestIsInterruptedIsAppliedOnce(TestCluster cluster) {
        Network network = cluster.network();
        MusterClient client = clientBehind(network, cluster);
        write(client, "before", 1).forEach(CompletableFuture::join);
        for (int round = 0; round < 10; round++) {
            long bytes = 100L + 400L * round;
            network.clientPorts().forEach(proxy -> proxy.resetAfter(Direction.REQUESTS, bytes));
            List<CompletableFuture<WriteResult>> writes = write(client, "cut" + round, WRITES);
            assertAppliedOnce(cluster, "cut" + round, writes, 0);
        }
        assertThat(network.clientPorts().stream().mapToInt(proxy -> proxy.resets(Direction.REQUESTS)))
                .as("connections that were reset during a request")
                .anyMatch(cuts -> cuts > 0);
    }

    private static List<CompletableFuture<WriteResult>> write(MusterClient client, String service, int count) {
        List<CompletableFuture<WriteResult>> writes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            writes.add(client.writeAsync(Change.register(
                    ServiceInstance.of(InstanceKey.of(service, "i" + i)).endpoint("grpc", "10.0.0.1", 8080))));
        }
        return writes;
    }

    private static void awaitRevision(TestCluster cluster, long revision) {
        await("the writes are applied although their responses are lost")
                .atMost(Duration.ofSeconds(60))
                .until(() -> cluster.awaitLeader().status().position().revision() >= revision);
    }

    /** All writes are acknowledged, and each instance has the revision of its first execution. */
    private static void assertAppliedOnce(
            TestCluster cluster, String service, List<CompletableFuture<WriteResult>> writes, long before) {
        List<WriteResult> results = writes.stream()
                .map(write -> write.orTimeout(TIMEOUT.toSeconds(), java.util.concurrent.TimeUnit.SECONDS)
                        .join())
                .toList();
        List<ServiceInstance> listed =
                cluster.client().lookup(LookupQuery.of(service)).instances();
        assertThat(listed).hasSize(writes.size());
        for (int i = 0; i < results.size(); i++) {
            String id = "i" + i;
            ServiceInstance instance = listed.stream()
                    .filter(one -> one.id().equals(id))
                    .findFirst()
                    .orElseThrow();
            long revision = results.get(i).position().revision();
            assertThat(instance.listing().createRevision()).isEqualTo(revision);
            assertThat(instance.listing().modifyRevision()).isEqualTo(revision);
            assertThat(instance.listing().incarnation())
                    .isEqualTo(results.get(i).incarnation());
            assertThat(revision).isGreaterThan(before);
        }
    }

    /** Returns a client that reaches the nodes only through the network with faults. */
    private static MusterClient clientBehind(Network network, TestCluster cluster) {
        return cluster.clientOf(
                builder -> builder.endpoints(network.endpoints()).requestTimeout(TIMEOUT));
    }

    /** Returns the number of bytes that earlier faults have dropped. */
    private static long loseReplies(Network network) {
        long dropped = network.droppedClientBytes(Direction.REPLIES);
        network.clientPorts().forEach(proxy -> proxy.drop(Direction.REPLIES));
        return dropped;
    }

    /** The status of the leader can show a write before its response has reached the network. */
    private static void healAfterALoss(Network network, long droppedBefore) {
        await("a response is lost").until(() -> network.droppedClientBytes(Direction.REPLIES) > droppedBefore);
        network.heal();
    }
}
