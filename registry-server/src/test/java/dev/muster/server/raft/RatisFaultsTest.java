// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import static dev.muster.server.raft.Outcomes.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.server.Hang;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a replica does while a thread of Ratis is late or keeps the server lock. */
@Timeout(Hang.SECONDS)
final class RatisFaultsTest {
    @TempDir
    Path root;

    /** The test makes the last call of an election whose thread was delayed until the next election had begun. */
    @Test
    void nodeEndsInsteadOfLeadingATermThatItHasNotWon() throws Exception {
        try (RaftGroupFixture group = RaftGroupFixture.loneFollower(root)) {
            RaftServer.Division division = group.division(0);
            Method changeToCandidate = division.getClass().getDeclaredMethod("changeToCandidate", boolean.class);
            Method changeToLeader = division.getClass().getDeclaredMethod("changeToLeader");
            Method.setAccessible(new Method[] {changeToCandidate, changeToLeader}, true);

            synchronized (division) {
                changeToCandidate.invoke(division, true);
                changeToLeader.invoke(division);
            }

            assertThat(group.fatals)
                    .singleElement()
                    .asString()
                    .startsWith("DEFECT")
                    .contains("term 1", "not won");
        }
    }

    @Test
    void administrativeRequestBeyondTheBoundIsRefusedAtOnce() throws Exception {
        Duration patient = Duration.ofMinutes(5);
        try (RaftGroupFixture group =
                new RaftGroupFixture(root, 1, RaftGroupFixture.options(patient, patient.plusMinutes(1)))) {
            RaftReplica leader = group.replica(group.awaitLeader());
            List<CompletableFuture<Void>> waiting = new ArrayList<>();

            synchronized (leader.division()) {
                for (int i = 0; i < 64; i++) {
                    waiting.add(leader.changeMembers(leader.members(), leader.members()));
                }
                assertThat(leader.changeMembers(leader.members(), leader.members()))
                        .failsWithin(Duration.ZERO)
                        .withThrowableThat()
                        .withMessageContaining("UNAVAILABLE")
                        .withMessageContaining("64 unfinished changes");
                assertThat(waiting).noneMatch(CompletableFuture::isDone);
            }

            await().until(() -> waiting.stream().allMatch(CompletableFuture::isDone));
            assertThat(waiting).noneMatch(CompletableFuture::isCompletedExceptionally);
            get(leader.changeMembers(leader.members(), leader.members()));
        }
    }
}
