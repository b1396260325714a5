// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.LockRequest;
import dev.muster.client.MusterLock;
import dev.muster.client.internal.GrpcClient;
import dev.muster.core.Limits;
import dev.muster.testing.simulation.kernel.Host;
import dev.muster.testing.simulation.kernel.Scheduler;
import dev.muster.testing.simulation.network.SimulatedNetwork;
import dev.muster.testing.simulation.node.SimulatedCluster;
import dev.muster.testing.simulation.node.SimulatedCluster.Member;
import dev.muster.testing.simulation.node.SimulatedNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** One client with a hundred locks, which share its connections. */
final class ManyLocksTest {
    private static final List<Member> MEMBERS = Stream.of("n1", "n2", "n3")
            .map(name -> new Member(name, name + ":7400"))
            .toList();

    private final Scheduler scheduler = new Scheduler(2);
    private final SimulatedNetwork network = new SimulatedNetwork(scheduler);
    private final SimulatedCluster cluster = SimulatedCluster.found(scheduler, network, MEMBERS, Limits.FEATURE_LEVEL);
    private int connections;

    @Test
    void shortLocksSurviveAHangingLeader() {
        List<MusterLock> locks = acquire(Duration.ofSeconds(5));

        cluster.leader().orElseThrow().host().pause();
        // The election takes about as long as it may.
        SimulatedNetwork.Cut cut = network.cut((from, to) -> !from.equals("app") && !to.equals("app"));
        scheduler.runFor(Duration.ofMillis(1_300));
        cut.repair();
        scheduler.runFor(Duration.ofSeconds(4));

        assertThat(locks.stream().filter(MusterLock::isHeld).count()).isEqualTo(locks.size());
    }

    @Test
    void locksShareTheirAttemptsToConnectWhileAllNodesAreDown() {
        List<MusterLock> locks = acquire(Duration.ofSeconds(30));
        cluster.kill();
        scheduler.runFor(Duration.ofSeconds(7));
        connections = 0;
        scheduler.runFor(Duration.ofSeconds(3));
        assertThat(connections).isLessThan(locks.size());

        cluster.nodes().forEach(SimulatedNode::start);
        scheduler.runFor(Duration.ofSeconds(12));

        assertThat(locks.stream().filter(MusterLock::isHeld).count()).isEqualTo(locks.size());
    }

    private List<MusterLock> acquire(Duration ttl) {
        Host host = scheduler.newHost("app");
        List<String> endpoints = MEMBERS.stream().map(Member::address).toList();
        GrpcClient client = new GrpcClient(
                Application.options("app", endpoints, Duration.ofSeconds(10), true),
                new SimulatedLoop(host),
                scheduler.random(),
                address -> {
                    connections++;
                    return network.connect(host, address);
                });
        assertThat(scheduler.runUntil(cluster::isReady, Duration.ofSeconds(10))).isTrue();
        List<CompletableFuture<MusterLock>> calls = IntStream.range(0, 100)
                .mapToObj(number ->
                        client.lockAsync(LockRequest.of("job-" + number).ttl(ttl)))
                .toList();
        scheduler.runFor(Duration.ofMillis(700));
        assertThat(calls).allMatch(CompletableFuture::isDone);
        return calls.stream().map(CompletableFuture::join).toList();
    }
}
