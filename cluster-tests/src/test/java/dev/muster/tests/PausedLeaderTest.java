// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.client.NodeRole;
import dev.muster.client.NodeStatus;
import dev.muster.support.Verdict;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.Readers;
import dev.muster.testing.SteadyWrites;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.Workload;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.KeepAliveRequest;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.LookupResponse;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Paused leaders, and leaders whose followers are paused. A pause isolates a node without network faults. */
@ClusterTest
@Tag("integration")
final class PausedLeaderTest {
    private static final Logger LOG = LoggerFactory.getLogger(PausedLeaderTest.class);
    /** A session TTL. A client connects to another node after a third of this time without an answer. */
    private static final Duration SHORT_TTL = Duration.ofSeconds(3);

    @Test
    void deposedLeaderAnswersNoStaleReadAfterAPause(TestCluster cluster) {
        Workload writers = cluster.startWriters(cluster.client(builder -> builder.sessionTtl(SHORT_TTL)), 3)
                .awaitMore(50);
        Readers readers = Readers.start(cluster);
        List<String> stale = new ArrayList<>();
        for (int round = 0; round < 4; round++) {
            TestNode deposed = cluster.awaitLeader();
            try (RawNode raw = RawNode.at(deposed.endpoint())) {
                raw.lookup(LookupRequest.newBuilder().setService("load-0").build());
                deposed.pause();
                cluster.awaitLeader(node -> node != deposed);
                writers.awaitMore(50);
                long minRevision = cluster.writeOutcomes().highestRevision();
                List<Future<LookupResponse>> waiting = IntStream.range(0, 20)
                        .mapToObj(i -> raw.lookupAsync(
                                LookupRequest.newBuilder().setService("load-0").build()))
                        .toList();
                deposed.resume();
                waiting.stream()
                        .flatMap(future -> RawNode.answer(future).stream())
                        .filter(response -> response.getHeader().getRevision() < minRevision)
                        .forEach(response ->
                                stale.add("revision " + response.getHeader().getRevision() + " by " + deposed
                                        + " after its pause, although the cluster had acknowledged " + minRevision));
                writers.awaitMore(50);
                deposed.awaitReady();
            }
        }
        assertThat(readers.answered()).isPositive();
        stale.addAll(readers.stale());
        Verdict.require(() -> assertThat(stale).isEmpty());
        LOG.info("{} linearizable reads, stale 0", readers.answered());
    }

    @Test
    void leaderIsolatedUnderSteadyWritesStepsDown(TestCluster cluster) {
        SteadyWrites writes = cluster.startSteadyWrites(200).awaitMore(200);
        TestNode leader = cluster.awaitLeader();
        List<TestNode> followers = cluster.followers();

        followers.forEach(TestNode::pause);
        await("the isolated leader steps down").until(() -> !claimsToLead(leader));
        await().during(Duration.ofSeconds(1))
                .failFast(() -> claimsToLead(leader))
                .until(() -> !claimsToLead(leader));

        followers.forEach(TestNode::resume);
        writes.awaitMore(100);
    }

    @Test
    void idleIsolatedLeaderStepsDown(TestCluster cluster) {
        TestNode leader = cluster.awaitLeader();
        List<TestNode> followers = cluster.followers();

        followers.forEach(TestNode::pause);

        await("the isolated leader steps down").until(() -> !claimsToLead(leader));
    }

    @Test
    void isolatedLeaderAcknowledgesNoKeepAlive(TestCluster cluster) {
        TestNode leader = cluster.awaitLeader();
        try (RawNode raw = RawNode.at(leader.endpoint())) {
            long lease = raw.leases()
                    .grant(GrantLeaseRequest.newBuilder().setTtlMillis(60_000).build())
                    .getLease();
            KeepAliveRequest request =
                    KeepAliveRequest.newBuilder().addLeases(lease).build();
            assertThat(raw.leases().keepAlive(request).getUnknownList()).isEmpty();

            cluster.followers().forEach(TestNode::pause);

            assertThatThrownBy(() -> raw.leases().keepAlive(request))
                    .as("a keep-alive at a leader without a quorum")
                    .isInstanceOf(StatusRuntimeException.class);
        }
    }

    @Test
    void isolatedLeaderAnswersNoLinearizableRead(TestCluster cluster) {
        TestNode leader = cluster.awaitLeader();
        LookupRequest read = LookupRequest.newBuilder().setService("load-0").build();
        try (RawNode raw = RawNode.at(leader.endpoint())) {
            raw.lookup(read);

            cluster.followers().forEach(TestNode::pause);

            assertThatThrownBy(() -> raw.lookup(read))
                    .as("a read at a leader without a quorum")
                    .isInstanceOf(StatusRuntimeException.class);
        }
    }

    @Test
    void pausedFollowerCatchesUpWithoutAnElection(TestCluster cluster) {
        Workload writers = cluster.startWriters(2).awaitMore(50);
        TestNode leader = cluster.awaitLeader();
        long term = leader.status().term();
        TestNode follower = cluster.followers().get(0);

        follower.pause();
        writers.awaitMore(300);
        follower.resume();
        follower.awaitReady();
        writers.awaitMore(100);

        assertThat(leader.status().role()).isEqualTo(NodeRole.LEADER);
        assertThat(leader.status().term()).isEqualTo(term);
    }

    private static boolean claimsToLead(TestNode node) {
        Optional<NodeStatus> status = node.findStatus();
        return status.isPresent() && status.get().ready() && status.get().role() == NodeRole.LEADER;
    }
}
