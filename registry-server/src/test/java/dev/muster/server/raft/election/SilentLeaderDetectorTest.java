// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.internal.v1.PeerView;
import dev.muster.server.raft.timeout.ElectionTimeouts;
import dev.muster.server.raft.timeout.FailoverTimings;
import dev.muster.server.raft.timeout.HeartbeatTimes;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Peer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The follower n1 watches the leader n2 in virtual time, with the default timeouts. */
final class SilentLeaderDetectorTest {
    private static final Duration TIMEOUT = Duration.ofMillis(500);
    private static final Leadership LEADER = new Leadership(false, 3, "n2", "");
    private static final PeerView WITHOUT_LEADER =
            PeerView.newBuilder().setTerm(3).setWithoutLeader(true).build();

    private long nanos;
    private final Network network = new Network();
    private final FailoverTimings contact = new FailoverTimings(() -> nanos);
    private final ElectionTimeouts timeouts = new ElectionTimeouts(TIMEOUT, TIMEOUT.multipliedBy(2), () -> nanos);
    private final SilentLeaderDetector silence =
            new SilentLeaderDetector(HeartbeatTimes.of(TIMEOUT), timeouts, contact, network, () -> nanos);
    private SilentLeaderDetector.Watch watch = silence.watch(LEADER, network, Duration.ZERO);

    /** Returns an instance whose clock stands still. */
    static SilentLeaderDetector withoutSilence() {
        return new SilentLeaderDetectorTest().silence;
    }

    /** Returns an instance on a congested link, whose leader has stepped down a while ago. */
    static SilentLeaderDetector afterYield() {
        SilentLeaderDetectorTest test = new SilentLeaderDetectorTest();
        test.contact.onLeaderContact();
        test.timeouts.congestion().onNotice();
        test.network.views.put("n2", WITHOUT_LEADER);
        test.nanos += TIMEOUT.toNanos();
        return test.silence;
    }

    @Test
    void aLostHostIsReplacedQuicklyOnceAMinute() {
        assertThat(verdictAfterEntry()).isEqualTo("HOST_LOST after 200 ms");
        assertThat(network.handshakes).isEqualTo(SilentLeaderDetector.HANDSHAKES);
        assertThat(verdictAfterEntry()).startsWith("TIMEOUT");

        nanos += SilentLeaderDetector.LOST_HOST_INTERVAL.toNanos();
        contact.onLeaderContact();
        assertThat(verdict()).isEqualTo("HOST_LOST after 400 ms");
    }

    @Test
    void aDistantHostGetsMoreTime() {
        watch = silence.watch(LEADER, network, Duration.ofMillis(40));

        assertThat(verdictAfterEntry()).isEqualTo("HOST_LOST after 320 ms");
    }

    @Test
    void aPausedProcessGetsTheWholeTimeoutAndOneHandshake() {
        network.completingHandshake = 1;

        assertThat(verdictAfterEntry()).isEqualTo("TIMEOUT after 1010 ms");
        assertThat(network.handshakes).isOne();
    }

    @Test
    void oneHandshakeOnALossyLinkIsEnough() {
        network.completingHandshake = SilentLeaderDetector.HANDSHAKES;

        assertThat(verdictAfterEntry()).startsWith("TIMEOUT");
    }

    @Test
    void aLeaderThatHasSteppedDownIsNotWaitedFor() {
        network.completingHandshake = 1;
        network.views.put("n2", WITHOUT_LEADER);

        assertThat(verdictAfterEntry()).isEqualTo("STEPPED_DOWN after 210 ms");
    }

    @Test
    void oneCutLinkChangesNothing() {
        network.views.put("n3", PeerView.newBuilder().setTerm(3).build());
        assertThat(verdictAfterEntry()).isEmpty();
        assertThat(silence.hasGivenUp(3)).isTrue();

        contact.onLeaderContact();

        assertThat(watch.check()).isEmpty();
        assertThat(silence.hasGivenUp(3)).isFalse();
    }

    @Test
    void neitherSilenceNorAnotherTermIsAgreement() {
        network.views.put("n3", WITHOUT_LEADER.toBuilder().setTerm(2).build());
        assertThat(verdictAfterEntry()).isEmpty();

        network.views.clear();
        assertThat(verdictAfterEntry()).isEmpty();
    }

    @Test
    void oneRivalCanDenyTheTurn() {
        assertThat(watch.claimTurn(network.others())).isCompletedWithValue(true);

        network.candidate = "n3";

        assertThat(watch.claimTurn(network.others())).isCompletedWithValue(false);
    }

    @Test
    void twoOfFiveAreNoMajority() {
        network.others = List.of("n2", "n3", "n4", "n5");
        assertThat(verdictAfterEntry()).isEmpty();

        network.views.put("n5", WITHOUT_LEADER);
        assertThat(verdictAfterEntry()).startsWith("HOST_LOST");
    }

    @Test
    void aLeaderWhoseLongRequestArrivesIsNotSilent() {
        network.trickles = true;

        assertThat(verdictAfterEntry()).isEmpty();
    }

    @Test
    void aLeaderBehindAFullQueueGetsLongerTimeoutsAndIsNoLostHost() {
        network.trickles = true;
        assertThat(verdictAfterEntry()).isEmpty();

        network.trickles = false;
        assertThat(verdictAfterEntry()).matches("TIMEOUT after 40\\d\\d ms");
    }

    @Test
    void aPauseOfTheFollowerLeavesTheLeaderTimeToBeHeard() {
        contact.onLeaderContact();
        nanos += Duration.ofSeconds(2).toNanos();

        assertThat(verdict()).isEqualTo("TIMEOUT after 110 ms");
    }

    @Test
    void theKernelAnswersForAProcessThatAcceptsNothing() throws IOException {
        try (ServerSocket paused = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            TcpHandshakes handshakes = new TcpHandshakes((InetSocketAddress) paused.getLocalSocketAddress());

            handshakes.start();

            await().pollInSameThread().until(() -> !handshakes.allHaveFailed());
            handshakes.clear();
            assertThat(handshakes.allHaveFailed()).isTrue();
        }
    }

    private String verdictAfterEntry() {
        contact.onEntries();
        contact.onLeaderContact();
        return verdict();
    }

    private String verdict() {
        for (long start = nanos; nanos - start < Duration.ofSeconds(5).toNanos(); ) {
            nanos += watch.delay().toNanos();
            Optional<SilentLeaderDetector.Verdict> verdict = watch.check();
            if (verdict.isPresent()) {
                return verdict.get().reason() + " after " + TimeUnit.NANOSECONDS.toMillis(nanos - start) + " ms";
            }
        }
        return "";
    }

    private final class Network implements SilentLeaderDetector.Peers, SilentLeaderDetector.Handshakes {
        final Map<String, PeerView> views = new HashMap<>(Map.of("n3", WITHOUT_LEADER));
        List<String> others = List.of("n2", "n3");
        int completingHandshake = Integer.MAX_VALUE;
        int handshakes;
        boolean trickles;
        String candidate = "";

        @Override
        public CompletableFuture<Boolean> claimTurn(Peer member, long term, Duration timeout) {
            return CompletableFuture.completedFuture(!member.node().equals(candidate));
        }

        @Override
        public void start() {
            handshakes++;
        }

        @Override
        public boolean allHaveFailed() {
            return handshakes < completingHandshake;
        }

        @Override
        public void clear() {
            handshakes = 0;
        }

        @Override
        public List<Peer> others() {
            return others.stream().map(node -> new Peer(node, "", "", "")).toList();
        }

        @Override
        public long partialBytes() {
            return trickles ? nanos / Duration.ofMillis(80).toNanos() : 0;
        }

        @Override
        public CompletableFuture<Optional<PeerView>> view(Peer member, Duration timeout) {
            return CompletableFuture.completedFuture(Optional.ofNullable(views.get(member.node())));
        }
    }
}
