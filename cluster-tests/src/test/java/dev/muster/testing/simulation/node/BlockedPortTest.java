// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.Limits;
import dev.muster.testing.simulation.kernel.Host;
import dev.muster.testing.simulation.kernel.Scheduler;
import dev.muster.testing.simulation.network.SimulatedNetwork;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.LeasesGrpc;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the nodes do about client ports and connections that drop all packets. The callers never change their node. */
final class BlockedPortTest {
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final int TTL_MILLIS = 5_000;

    private final Scheduler scheduler = new Scheduler(1);
    private final SimulatedNetwork network = new SimulatedNetwork(scheduler);
    private final SimulatedCluster cluster = SimulatedCluster.found(
            scheduler,
            network,
            Stream.of("n1", "n2", "n3")
                    .map(name -> new SimulatedCluster.Member(name, name + ":7400"))
                    .toList(),
            Limits.FEATURE_LEVEL);
    private final Host app = scheduler.newHost("app");
    private final List<Future<?>> writes = new ArrayList<>();
    private SimulatedNode leader;
    private List<SimulatedNode> followers;
    private long term;

    @BeforeEach
    void start() {
        assertThat(scheduler.runUntil(cluster::isReady, LIMIT)).isTrue();
        leader = cluster.leader().orElseThrow();
        followers =
                cluster.nodes().stream().filter(node -> !node.equals(leader)).toList();
        term = cluster.committedState().term();
        keepWriting(network.connect(app, followers.get(0).address()));
        scheduler.runFor(Duration.ofSeconds(1));
    }

    @Test
    void theCallsAtOneFollowerSufficeToReplaceAnUnreachableLeader() {
        block(leader);

        assertWritesGoOnWithin(Duration.ofMillis(4_500));
        scheduler.runFor(Duration.ofMinutes(1));
        assertThat(elections()).isOne();
        assertThat(reports())
                .singleElement()
                .asString()
                .startsWith("LEADER_YIELDS")
                .contains(leader.address(), "firewall");
    }

    @Test
    void theOnlyRunningFollowerTakesOver() {
        followers.get(1).kill();
        block(leader);

        assertWritesGoOnWithin(Duration.ofMillis(4_500));
    }

    @Test
    void followersVouchForEachOtherIfTheLeaderReachesNoClientPort() {
        block(leader);
        followers.forEach(follower -> network.blockPort(follower.address(), leader.name()::equals));

        assertWritesGoOnWithin(Duration.ofMillis(4_500));
    }

    @Test
    void theSuccessorIsAMemberWhosePortAnswers() {
        block(leader);
        block(followers.get(0));

        assertWritesGoOnWithin(Duration.ofMillis(4_500));
        assertThat(cluster.leader()).contains(followers.get(1));
        assertThat(elections()).isOne();
    }

    @Test
    void oneBlockedLinkNeitherMovesTheLeadershipNorDelaysExpiries() {
        network.blockPort(leader.address(), followers.get(0).name()::equals);

        scheduler.runFor(Duration.ofMillis(TTL_MILLIS + 1_000));
        assertThat(leases()).isZero();
        scheduler.runFor(Duration.ofMinutes(1));
        assertThat(elections()).isZero();
    }

    @Test
    void withoutABetterNodeTheLeaderStaysAndDelaysExpiriesForAMinute() {
        cluster.nodes().forEach(this::block);
        int before = leases();

        scheduler.runFor(Duration.ofMinutes(1));
        assertThat(leases()).isPositive().isEqualTo(before);
        scheduler.runFor(Duration.ofSeconds(12));

        assertThat(leases()).isZero();
        assertThat(elections()).isZero();
        assertThat(reports())
                .singleElement()
                .asString()
                .startsWith("LEADER_STALLED")
                .endsWith("no other client port answers either");
    }

    @Test
    void anOverloadedLeaderStays() {
        block(leader);

        for (int pauses = 0; pauses < 20; pauses++) {
            leader.host().pause();
            scheduler.runFor(Duration.ofMillis(310));
            leader.host().resume();
            scheduler.runFor(Duration.ofMillis(20));
        }

        assertThat(elections()).isZero();
        assertWritesGoOnWithin(Duration.ofSeconds(3));
    }

    @Test
    void aDeadConnectionToTheLeaderIsReplacedWithoutAnElection() {
        String follower = followers.get(0).name();
        assertThat(scheduler.runUntil(() -> !network.usedAddresses(follower).isEmpty(), LIMIT))
                .isTrue();
        network.silenceConnection(follower);
        scheduler.runFor(Duration.ofMillis(500));
        assertThat(writes.get(writes.size() - 2)).isNotDone();

        assertWritesGoOnWithin(Duration.ofMillis(1_500));
        assertThat(elections()).isZero();
    }

    private void block(SimulatedNode node) {
        network.blockPort(node.address(), from -> !from.equals(app.name()));
    }

    private void keepWriting(ManagedChannel channel) {
        writes.add(LeasesGrpc.newFutureStub(channel)
                .grant(GrantLeaseRequest.newBuilder().setTtlMillis(TTL_MILLIS).build()));
        var _ = app.schedule(Duration.ofMillis(230), () -> keepWriting(channel));
    }

    private void assertWritesGoOnWithin(Duration limit) {
        scheduler.runFor(limit);
        assertThat(writes.get(writes.size() - 2)).succeedsWithin(Duration.ZERO);
    }

    private long elections() {
        return cluster.committedState().term() - term;
    }

    private int leases() {
        return cluster.committedState().leases().size();
    }

    private List<String> reports() {
        return scheduler.trace().lines().stream()
                .filter(line -> line.contains("LEADER_"))
                .map(line -> line.substring(line.indexOf("LEADER_")))
                .toList();
    }
}
