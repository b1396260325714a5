// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import static dev.muster.server.raft.Outcomes.failureOf;
import static dev.muster.server.raft.Outcomes.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.core.RegistryState;
import dev.muster.core.apply.CommandResult;
import dev.muster.internal.v1.Barrier;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Stamp;
import dev.muster.server.Hang;
import dev.muster.server.raft.log.GroupCommit;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.v1.Reason;
import dev.muster.v1.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that stop no node. They share one group, so each one has its own service. */
@Timeout(Hang.SECONDS)
final class HealthyGroupTest {
    private static RaftGroupFixture group;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        group = new RaftGroupFixture(folder, 3, RaftGroupFixture.options());
    }

    @AfterAll
    static void stop() {
        group.close();
    }

    @Test
    void writeIsVisibleOnTheLeaderWhenItCompletesAndOnFollowersAtItsRevision() throws Exception {
        RaftReplica leader = group.replica(group.awaitLeader());
        int before = instances(leader);
        Result result = get(leader.submit(RaftGroupFixture.register("visible", "v1")));
        assertThat(result.hasRegister()).as("%s", result).isTrue();
        long revision = result.getRegister().getHeader().getRevision();
        assertThat(leader.state().revision()).isEqualTo(revision);
        for (int i = 0; i < 3; i++) {
            get(group.replica(i).awaitRevision(revision));
            assertThat(instances(group.replica(i))).isEqualTo(before + 1);
            assertThat(group.replica(i).state().stateHash())
                    .isEqualTo(leader.state().stateHash());
        }
        assertThat(group.fatals).isEmpty();
    }

    @Test
    void followerRefusesAndNamesTheLeader() throws Exception {
        int leader = group.awaitLeader();
        RaftReplica follower = group.replica((leader + 1) % 3);
        await().until(() ->
                follower.leadership().leader().equals(group.replica(leader).node()));
        ReplicaException refused = failureOf(follower.submit(RaftGroupFixture.register("orders", "o1")));
        assertThat(refused.error().getReason()).isEqualTo(Reason.REASON_NOT_LEADER);
        assertThat(refused.error().getLeader())
                .isEqualTo(group.replica(leader).leadership().leaderAddress())
                .isNotEmpty();
        assertThat(failureOf(follower.linearize()).error().getReason()).isEqualTo(Reason.REASON_NOT_LEADER);
    }

    @Test
    void commandDecidedUnderAnotherTermIsRefusedAtApply() throws Exception {
        RaftReplica leader = group.replica(group.awaitLeader());
        int before = instances(leader);
        Command register = RaftGroupFixture.register("stale", "s1");
        long older = leader.leadership().term() - 1;
        Result refused = get(leader.submit(register.toBuilder()
                .setStamp(Stamp.newBuilder().setTerm(older == 0 ? 99 : older))
                .build()));
        assertThat(refused.getError().getReason()).isEqualTo(Reason.REASON_STALE_TERM);
        assertThat(instances(leader)).isEqualTo(before);
    }

    @Test
    void concurrentWritesShareLogEntriesAndKeepTheirOrder() throws Exception {
        RaftReplica leader = group.replica(group.awaitLeader());
        long entriesBefore = leader.progress().appliedIndex();
        List<CompletableFuture<Result>> writes = new ArrayList<>();
        for (int i = 0; i < 2000; i++) {
            writes.add(leader.submit(RaftGroupFixture.register("orders", "o" + i)));
        }
        long revision = 0;
        for (CompletableFuture<Result> write : writes) {
            long next = get(write).getRegister().getHeader().getRevision();
            assertThat(next).isGreaterThan(revision);
            revision = next;
        }
        assertThat(leader.progress().appliedIndex() - entriesBefore).isLessThan(200);
    }

    @Test
    void leaderDoesNotReadWhatAFollowerHasShownBefore() throws Exception {
        int leads = group.awaitLeader();
        RaftReplica leader = group.replica(leads);
        RaftReplica follower = group.replica((leads + 1) % 3);
        int before = instances(leader);
        CompletableFuture<Void> applyMayContinue = new CompletableFuture<>();
        AtomicBoolean blocked = new AtomicBoolean();
        leader.addListener(new ReplicaListener() {
            @Override
            public void onApplied(RegistryState state) {
                if (state.catalog().instanceCount() == before + 1) {
                    blocked.set(true);
                    applyMayContinue.join();
                }
            }
        });
        CompletableFuture<Result> first = leader.submit(RaftGroupFixture.register("shown", "s1"));
        await().until(blocked::get);
        // Fewer commands would wait for the first one.
        var further = leader.submitAll(
                Collections.nCopies(GroupCommit.MIN_COMMANDS_TO_OVERLAP, RaftGroupFixture.register("shown", "s2")));
        CompletableFuture<Void> read;
        try {
            await("a follower shows what the leader has not applied").until(() -> instances(follower) == before + 2);
            read = leader.linearize();
            get(leader.confirmLeadership());
            assertThat(read).isNotDone();
        } finally {
            applyMayContinue.complete(null);
        }
        get(read);
        assertThat(instances(leader)).isEqualTo(before + 2);
        get(first);
        get(further.get(0));
    }

    @Test
    void clientsAreRefusedForTheReasonGivenAndNodesAreNot() throws Exception {
        RaftReplica leader = group.replica(group.awaitLeader());
        int before = instances(leader);
        leader.rejectWrites(Optional.of("no room"));
        Command register = RaftGroupFixture.register("refused", "r1");
        for (CompletableFuture<Result> write : List.of(
                leader.submit(register),
                leader.submitAll(List.of(register)).get(0).thenApply(CommandResult::parsed))) {
            assertThat(failureOf(write).error().getReason()).isEqualTo(Reason.REASON_UNAVAILABLE);
            assertThat(failureOf(write).error().getMessage()).isEqualTo("no room");
        }
        get(leader.submit(
                Command.newBuilder().setBarrier(Barrier.getDefaultInstance()).build()));
        get(leader.linearize());
        leader.rejectWrites(Optional.empty());
        assertThat(get(leader.submit(register)).hasRegister()).isTrue();
        assertThat(instances(leader)).isEqualTo(before + 1);
    }

    @Test
    void leadershipIsHandedToTheNamedNode() throws Exception {
        int leader = group.awaitLeader();
        int target = (leader + 1) % 3;
        get(group.replica(leader).transferLeadership(group.replica(target).node()));
        await().until(() -> group.replica(target).leadership().leads());
        assertThat(group.replica(leader).leadership().leads()).isFalse();
    }

    private static int instances(RaftReplica replica) {
        return replica.state().catalog().instanceCount();
    }
}
