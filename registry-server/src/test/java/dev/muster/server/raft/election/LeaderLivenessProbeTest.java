// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.server.Hang;
import dev.muster.server.raft.background.BackgroundTasks;
import dev.muster.server.raft.transport.PeerSecurity;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Peer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(Hang.SECONDS)
final class LeaderLivenessProbeTest {
    private static final Leadership LEADERSHIP = new Leadership(false, 3, "n2", "127.0.0.1:3");

    private final List<Leadership> elections = new CopyOnWriteArrayList<>();
    private final Map<String, Integer> logComparisons = new ConcurrentHashMap<>();
    /** Completes on the thread of the probe, before it waits for the others. */
    private final CompletableFuture<Void> comparingLogs = new CompletableFuture<>();

    private boolean hasBacklog;
    private SilentLeaderDetector silence = SilentLeaderDetectorTest.withoutSilence();
    private ServerSocket leader;
    private LeaderLivenessProbe probe;

    @BeforeEach
    void open() throws IOException {
        leader = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    }

    @AfterEach
    void close() throws IOException {
        probe.close();
        leader.close();
    }

    @Test
    void aLeaderWhosePortIsGoneWithItsConnectionIsDead() throws IOException {
        follow("n1");
        killLeader(leader.accept());
        await().until(() -> elections.equals(List.of(LEADERSHIP)));
    }

    @Test
    void aBrokenConnectionToALivingPortIsMadeAgain() throws IOException {
        follow("n1");
        leader.accept().close();
        try (Socket again = leader.accept()) {
            assertThat(again.isConnected()).isTrue();
            assertThat(elections).isEmpty();
        }
    }

    @Test
    void aPortThatWasNeverReachedProvesNothing() throws IOException {
        leader.close();
        follow("n1");
        await().during(Duration.ofMillis(700)).until(elections::isEmpty);
    }

    @Test
    void aCongestedLeaderIsWatchedAlthoughNoConnectionGetsThrough() throws IOException {
        silence = SilentLeaderDetectorTest.afterYield();
        leader.close();

        follow("n1");

        await().until(() -> elections.contains(LEADERSHIP));
    }

    @Test
    void theSecondOneLetsTheFirstOneGoAhead() throws IOException {
        CompletableFuture<Void> firstOneLeads =
                comparingLogs.thenRun(() -> probe.onLeadership(new Leadership(false, 4, "n1", "127.0.0.1:1")));
        follow("n3");
        killLeader(leader.accept());
        assertThat(firstOneLeads).succeedsWithin(Hang.LIMIT);
        await().during(Duration.ofMillis(2 * LeaderLivenessProbe.ELECTION_DELAY_MILLIS))
                .until(elections::isEmpty);
    }

    @Test
    void theSecondOneStandsWhenTheFirstOneDoesNot() throws IOException {
        assertElectionAfter(1, "n3");
    }

    @Test
    void theFirstOneLetsAllOthersGoAheadWhenItHasMuchToApply() throws IOException {
        hasBacklog = true;
        assertElectionAfter(2, "n1");
    }

    @Test
    void whoHasMoreOfTheLogGoesFirst() {
        logComparisons.put("n3", 1);
        assertThat(probe("n1").electionRank(LEADERSHIP)).isEqualTo(1);
        logComparisons.put("n1", -1);
        assertThat(probe("n3").electionRank(LEADERSHIP)).isZero();
    }

    @Test
    void theShorterLogDoesNotStandAgainstASilentLeader() {
        Peer other = new Peer("n3", "c", "127.0.0.1:2", "");

        assertThat(probe("n1").canWin(Map.of(other, 1))).isFalse();
        assertThat(probe.canWin(Map.of(other, 0))).isTrue();
    }

    private void assertElectionAfter(int rank, String self) throws IOException {
        follow(self);
        Socket accepted = leader.accept();
        long begun = System.nanoTime();
        killLeader(accepted);
        await().until(() -> elections.equals(List.of(LEADERSHIP)));
        assertThat(System.nanoTime() - begun)
                .isGreaterThanOrEqualTo(Duration.ofMillis((long) rank * LeaderLivenessProbe.ELECTION_DELAY_MILLIS)
                        .toNanos());
    }

    private void killLeader(Socket accepted) throws IOException {
        leader.close();
        accepted.close();
    }

    private void follow(String self) {
        LeaderLivenessProbe started = probe(self);
        BackgroundTasks.daemonThreads("probe").newThread(started::run).start();
        started.onLeadership(LEADERSHIP);
    }

    /** Creates the probe of a node in a cluster with the leader n2. */
    private LeaderLivenessProbe probe(String self) {
        List<Peer> members = List.of(
                new Peer("n1", "a", "127.0.0.1:1", ""),
                new Peer("n2", "b", "127.0.0.1:" + leader.getLocalPort(), ""),
                new Peer("n3", "c", "127.0.0.1:2", ""));
        probe = new LeaderLivenessProbe(
                self,
                PeerSecurity.PLAINTEXT,
                () -> members,
                () -> hasBacklog,
                peer -> {
                    comparingLogs.complete(null);
                    return logComparisons.getOrDefault(peer.node(), 0);
                },
                silence,
                (ended, why) -> elections.add(ended));
        return probe;
    }
}
