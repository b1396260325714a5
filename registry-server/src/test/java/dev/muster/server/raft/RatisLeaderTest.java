// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import static dev.muster.server.raft.Outcomes.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.server.Hang;
import dev.muster.server.leadership.Evidence;
import dev.muster.server.leadership.Fitness;
import dev.muster.server.leadership.LeadershipController;
import dev.muster.server.leadership.Member;
import dev.muster.server.leadership.Member.Contact;
import dev.muster.server.leadership.StepDownReason;
import dev.muster.server.raft.config.RaftOptions;
import dev.muster.server.raft.leader.RatisLeader;
import dev.muster.v1.StatusResponse;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the leader of three real replicas tells its policy about the others, and how it carries out orders. */
@Timeout(Hang.SECONDS)
@Tag("integration")
final class RatisLeaderTest {
    private static final RaftOptions NO_TIMEOUTS =
            RaftGroupFixture.options(Duration.ofMinutes(50), Duration.ofMinutes(51));
    private static final String FULL = StepDownReason.LOW_DISK_SPACE.label();
    private static final String SLOW = StepDownReason.SLOW_DISK.label();
    private static final StatusResponse READY =
            StatusResponse.newBuilder().setReady(true).build();
    private static final StatusResponse WAS_SLOW =
            READY.toBuilder().addRecentLeaderFaults(SLOW).build();

    /** Completes at the end of the test. */
    private final CompletableFuture<StatusResponse> lateHealth = new CompletableFuture<>();

    @TempDir
    private Path root;

    private RaftGroupFixture group;
    private RaftReplica leader;
    /** Among equal successors, the policy chooses this one. */
    private RaftReplica next;

    private RaftReplica last;

    @AfterEach
    void stop() {
        lateHealth.complete(READY);
        group.close();
    }

    @Test
    void membersHaveTheReadinessAndFitnessThatTheyTell() throws Exception {
        start(NO_TIMEOUTS);

        next.answerPingsWith(() -> WAS_SLOW.toBuilder().addLeaderFaults(FULL).build());
        last.answerPingsWith(() -> WAS_SLOW.toBuilder().setReady(false).build());

        awaitView(leader, next, Contact.READY, new Fitness(List.of(FULL), List.of(SLOW)));
        awaitView(leader, last, Contact.ANSWERS, new Fitness(List.of(), List.of(SLOW)));
        await().untilAsserted(() -> assertThat(raftOf(leader).others())
                .extracting(Member::logIndex)
                .containsOnly(leader.division().getRaftLog().getNextIndex() - 1));
        assertThat(raftOf(leader).leadingTerm()).hasValue(leader.leadership().term());
        assertThat(raftOf(next).leadingTerm()).isEmpty();
    }

    @Test
    void answerFromAnEarlierTermShowsNoReadiness() throws Exception {
        start(NO_TIMEOUTS);
        last.answerPingsWith(() -> WAS_SLOW);
        awaitView(leader, next, Contact.READY, Fitness.FIT);
        await().until(() -> view(next, last).fitness().recentFaults().contains(SLOW));
        last.answerPingsWith(lateHealth::join);

        get(raftOf(leader).transferTo(List.of(next.node())));

        awaitView(next, leader, Contact.READY, Fitness.FIT);
        assertThat(await().until(() -> view(next, last).contact(), contact -> contact != Contact.SILENT))
                .isEqualTo(Contact.ANSWERS);
    }

    @Test
    void leaderWithAFullDiskHandsOverToAMemberThatReplicatesButNoLongerTellsItsFitness() throws Exception {
        start(NO_TIMEOUTS);
        for (RaftReplica follower : List.of(next, last)) {
            follower.answerPingsWith(
                    () -> READY.toBuilder().addLeaderFaults(FULL).build());
            awaitView(leader, follower, Contact.READY, new Fitness(List.of(FULL), List.of()));
        }

        next.answerPingsWith(lateHealth::join);
        awaitView(leader, next, Contact.ANSWERS, Fitness.FIT);

        await("the member leads").until(() -> {
            leader.observe(StepDownReason.LOW_DISK_SPACE, Optional.of(Evidence.of("the disk is full")));
            return next.leadership().leads();
        });
        get(next.submit(RaftGroupFixture.register("orders", "after")));
    }

    @Test
    @Tag("system")
    void stoppedMemberIsSilentAndATransferGoesOnToTheNextOne() throws Exception {
        start(RaftGroupFixture.options());

        group.disconnect((group.leader() + 1) % 3);
        awaitView(leader, next, Contact.SILENT, Fitness.FIT);
        get(raftOf(leader).transferTo(List.of(next.node(), last.node())));

        assertThat(leader.leadership().leader()).isEqualTo(last.node());
    }

    @Test
    void leaderThatStepsDownAsksOnlyTheNamedMembersToAbstain() throws Exception {
        start(NO_TIMEOUTS);

        raftOf(leader).stepDown(List.of(last.node()));

        await().until(() -> raftOf(leader).leadingTerm().isEmpty());
        await().until(controllerOf(last)::abstains);
        assertThat(controllerOf(next).abstains()).isFalse();
    }

    private void start(RaftOptions options) throws Exception {
        group = new RaftGroupFixture(root, 3, options);
        int position = group.awaitLeader();
        leader = group.replica(position);
        next = group.replica((position + 1) % 3);
        last = group.replica((position + 2) % 3);
        get(leader.submit(RaftGroupFixture.register("orders", "before")));
    }

    private static void awaitView(RaftReplica viewer, RaftReplica member, Contact contact, Fitness fitness) {
        await().untilAsserted(() -> assertThat(view(viewer, member))
                .extracting(Member::contact, Member::fitness)
                .containsExactly(contact, fitness));
    }

    private static Member view(RaftReplica viewer, RaftReplica member) throws ReflectiveOperationException {
        return raftOf(viewer).others().stream()
                .filter(other -> other.node().equals(member.node()))
                .findAny()
                .orElseThrow();
    }

    private static RatisLeader raftOf(RaftReplica replica) throws ReflectiveOperationException {
        return (RatisLeader) read(controllerOf(replica), "raft");
    }

    private static LeadershipController controllerOf(RaftReplica replica) throws ReflectiveOperationException {
        return ((ReplicaComponents) read(replica, "parts")).controller;
    }

    private static Object read(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
