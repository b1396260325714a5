// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.replica.Peer;
import dev.muster.server.replica.ReplicaException;
import dev.muster.v1.Reason;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class MemberHealthCheckTest {
    private static final Peer N2 = new Peer("n2", "s2", "h2:7451", "h2:7450");
    private static final Peer N3 = new Peer("n3", "s3", "h3:7461", "h3:7460");

    private final List<String> reports = new ArrayList<>();
    private final Set<Peer> answering = new HashSet<>(Set.of(N2));
    private boolean isLeader = true;
    private final MemberHealthCheck probe = new MemberHealthCheck(
            "HOST_GREY",
            new MemberHealthCheck.Probe(
                    peer -> answering.contains(peer)
                            ? CompletableFuture.completedFuture(null)
                            : CompletableFuture.failedFuture(
                                    ReplicaException.of(Reason.REASON_UNAVAILABLE, "connection refused")),
                    peer -> "node " + peer.node() + " has not answered",
                    peer -> "node " + peer.node() + " answers again"),
            () -> isLeader,
            reports::add);

    @Test
    void failureIsReportedOnceWithItsReasonInWordsAndSoIsItsEnd() {
        run(20, N2, N3);
        assertThat(reports).containsExactly("HOST_GREY: node n3 has not answered for 5 s: connection refused");
        assertThat(probe.failing()).containsExactly(N3);
        assertThat(probe.passing()).containsExactly(N2);
        assertThat(probe.problems()).containsExactly("node n3 has not answered for 19 s: connection refused");

        answering.add(N3);
        run(20, N2, N3);
        assertThat(reports).hasSize(2).endsWith("HOST_GREY is over: node n3 answers again");
        assertThat(probe.failing()).isEmpty();
    }

    @Test
    void newLeaderReportsWhatFailsAlreadyAndTheOldOneTheEndOfWhatItReported() {
        isLeader = false;
        run(20, N3);
        assertThat(reports).isEmpty();
        isLeader = true;
        run(1, N3);
        assertThat(reports).hasSize(1);
        isLeader = false;
        answering.add(N3);
        run(20, N3);
        assertThat(reports).hasSize(2).endsWith("HOST_GREY is over: node n3 answers again");
    }

    @Test
    void memberThatIsNotLookedAtForAWhileBeginsAnewAndStillGetsItsEnd() {
        run(HealthCheck.THRESHOLD + 1, N3);
        run(1, N2);
        run(HealthCheck.THRESHOLD, N3);
        assertThat(probe.failing()).isEmpty();
        answering.add(N3);
        run(HealthCheck.THRESHOLD + 1, N3);
        assertThat(reports).hasSize(2).endsWith("HOST_GREY is over: node n3 answers again");
    }

    private void run(int times, Peer... members) {
        for (int i = 0; i < times; i++) {
            probe.run(List.of(members));
        }
    }
}
