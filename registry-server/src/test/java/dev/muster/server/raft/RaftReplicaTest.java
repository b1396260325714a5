// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import static dev.muster.server.raft.Outcomes.failureOf;
import static dev.muster.server.raft.Outcomes.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.server.Hang;
import dev.muster.server.membership.MemberChanges;
import dev.muster.server.raft.config.RaftOptions;
import dev.muster.server.raft.state.StateHashHistory;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.StateHashAt;
import dev.muster.v1.Reason;
import dev.muster.v1.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests with a group of their own, most of which stop nodes. */
@Timeout(Hang.SECONDS)
final class RaftReplicaTest {
    @TempDir
    Path root;

    /** No heartbeat is due before the test is given up. */
    @Test
    void followersHearOfALoneWriteLongBeforeTheNextHeartbeat() throws Exception {
        RaftOptions patient = RaftGroupFixture.options(Duration.ofMinutes(50), Duration.ofMinutes(51));
        try (RaftGroupFixture group = new RaftGroupFixture(root, 3, patient)) {
            RaftReplica leader = group.replica(group.awaitLeader());
            for (int i = 0; i < 3; i++) {
                // Alone at first, and then after more and more writes in a row, for which the leader begins to wait.
                for (int earlier = 0; earlier < 50 * i; earlier++) {
                    get(leader.submit(RaftGroupFixture.register("load", "l" + earlier)));
                }
                Result result = get(leader.submit(RaftGroupFixture.register("orders", "o" + i)));
                long revision = result.getRegister().getHeader().getRevision();
                for (int node = 0; node < 3; node++) {
                    get(group.replica(node).awaitRevision(revision));
                }
            }
        }
    }

    @Tag("integration")
    @Test
    void followerAcceptsEntriesAfterAFailedAppend() throws Exception {
        try (RaftGroupFixture group = new RaftGroupFixture(root, 3, RaftGroupFixture.options())) {
            RaftReplica leader = group.replica(group.awaitLeader());
            RaftReplica follower = group.replica((group.leader() + 1) % 3);
            Result before = get(leader.submit(RaftGroupFixture.register("orders", "before")));
            get(follower.awaitRevision(before.getRegister().getHeader().getRevision()));
            RaftServer.Division division = follower.division();
            TermIndex last = division.getRaftLog().getLastEntryTermIndex();
            AppendEntriesRequestProto ofAnEarlierTerm = AppendEntriesRequestProto.newBuilder()
                    .setServerRequest(RaftRpcRequestProto.newBuilder()
                            .setRequestorId(leader.division().getId().toByteString())
                            .setReplyId(division.getId().toByteString())
                            .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                                    division.getGroup().getGroupId())))
                    .setLeaderTerm(last.getTerm())
                    .setPreviousLog(last.toProto())
                    .addEntries(LogEntryProto.newBuilder().setIndex(last.getIndex() + 1))
                    .build();
            assertThatThrownBy(() -> get(division.getRaftServer().appendEntriesAsync(ofAnEarlierTerm)))
                    .hasStackTraceContaining("Entry term less than");

            Result after = get(leader.submit(RaftGroupFixture.register("orders", "after")));

            assertThat(follower.awaitRevision(after.getRegister().getHeader().getRevision()))
                    .succeedsWithin(Duration.ofSeconds(Hang.SECONDS));
        }
    }

    @Tag("integration")
    @Test
    void leaderThatRemovesItselfEndsAsARemovedNode() throws Exception {
        try (RaftGroupFixture group = new RaftGroupFixture(root, 3, RaftGroupFixture.options())) {
            RaftReplica leader = group.replica(group.awaitLeader());
            var members = leader.members();
            get(leader.changeMembers(
                    members,
                    members.stream()
                            .filter(peer -> !peer.node().equals(leader.node()))
                            .toList()));

            await().until(() -> !group.fatals.isEmpty());
            assertThat(group.fatals.get(0)).startsWith("REPLACED the cluster has removed node " + leader.node());
        }
    }

    @Test
    void repeatedRemovalOfAMemberFailsUntilTheChangeIsCommitted() throws Exception {
        RaftOptions patient = RaftGroupFixture.options(Duration.ofMinutes(50), Duration.ofMinutes(51));
        try (RaftGroupFixture group = new RaftGroupFixture(root, 3, patient)) {
            int first = group.awaitLeader();
            RaftReplica leader = group.replica(first);
            MemberChanges changes = new MemberChanges(leader, System::nanoTime);
            get(changes.remove("unknown"));
            String leaving = group.replica((first + 1) % 3).node();
            group.disconnect((first + 2) % 3);
            var members = leader.members();
            var change = leader.changeMembers(
                    members,
                    members.stream()
                            .filter(peer -> !peer.node().equals(leaving))
                            .toList());
            await().until(() -> leader.members().size() == 2);

            assertThat(failureOf(changes.remove(leaving)).error().getReason()).isEqualTo(Reason.REASON_UNAVAILABLE);
            assertThat(change).isNotDone();
        }
    }

    @Test
    void barrierIsConfirmedByTheOthersAndFailsWithoutThem() throws Exception {
        try (RaftGroupFixture group = new RaftGroupFixture(root, 3, RaftGroupFixture.shortTimeouts())) {
            int leader = group.awaitLeader();
            get(group.replica(leader).linearize());
            RaftReplica isolated = group.replica(leader);
            group.disconnect((leader + 1) % 3);
            get(isolated.linearize());
            group.disconnect((leader + 2) % 3);
            CompletableFuture<Void> barrier = isolated.linearize();
            assertThat(failureOf(barrier).error().getReason()).isEqualTo(Reason.REASON_NOT_LEADER);
            await().until(() -> !isolated.leadership().leads());
        }
    }

    /** A leader steps down after the longest election timeout without a majority. */
    @Tag("integration")
    @Tag("timed")
    @Test
    void isolatedLeaderUnderSteadyWritesGivesUpLeadership() throws Exception {
        try (RaftGroupFixture group = new RaftGroupFixture(root, 3, RaftGroupFixture.shortTimeouts())) {
            int leader = group.awaitLeader();
            RaftReplica isolated = group.replica(leader);
            group.disconnect((leader + 1) % 3);
            group.disconnect((leader + 2) % 3);
            long began = System.nanoTime();
            List<CompletableFuture<Result>> writes = new ArrayList<>();
            await().pollInterval(Duration.ofMillis(5)).until(() -> {
                writes.add(isolated.submit(RaftGroupFixture.register("orders", "o" + writes.size())));
                return !isolated.leadership().leads();
            });
            assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofSeconds(3));
            for (CompletableFuture<Result> write : writes) {
                assertThat(failureOf(write).error().getReason())
                        .isIn(Reason.REASON_UNKNOWN_OUTCOME, Reason.REASON_NOT_LEADER);
            }
        }
    }

    @Test
    void restartedNodeCatchesUpFromTheLog() throws Exception {
        try (RaftGroupFixture group = new RaftGroupFixture(root, 3, RaftGroupFixture.options())) {
            int leader = group.awaitLeader();
            int follower = (leader + 1) % 3;
            group.stop(follower);
            long revision = writeMany(group.replica(leader), 100);
            group.restart(follower);
            get(group.replica(follower).awaitRevision(revision));
            assertThat(group.replica(follower).state().stateHash())
                    .isEqualTo(group.replica(leader).state().stateHash());
        }
    }

    @Tag("integration")
    @Test
    void nodeThatWasAwayForLongerThanTheLogGetsASnapshot() throws Exception {
        try (RaftGroupFixture group = new RaftGroupFixture(root, 3, RaftGroupFixture.options(1_000_000, 0))) {
            int leader = group.awaitLeader();
            int follower = (leader + 1) % 3;
            group.stop(follower);
            for (int round = 0; round < 20; round++) {
                writeMany(group.replica(leader), 200);
            }
            long revision = group.replica(leader).state().revision();
            assertThat(get(group.replica(leader).takeSnapshot()).revision()).isEqualTo(revision);
            writeMany(group.replica(leader), 10);
            group.restart(follower);
            get(group.replica(follower).awaitRevision(revision + 1));
            assertThat(group.replica(follower).progress().snapshotIndex()).isPositive();
            await().untilAsserted(
                            () -> assertThat(group.replica(follower).state().stateHash())
                                    .isEqualTo(group.replica(leader).state().stateHash()));
            assertThat(group.fatals).isEmpty();
        }
    }

    @Test
    void snapshotThatCannotBeWrittenNamesTheCause() throws Exception {
        try (RaftGroupFixture group = new RaftGroupFixture(root, 1, RaftGroupFixture.options())) {
            RaftReplica replica = group.replica(group.awaitLeader());
            Path drafts = root.resolve("disk1/tmp");
            Files.delete(drafts);
            Files.createFile(drafts);

            assertThatThrownBy(() -> get(replica.takeSnapshot()))
                    .rootCause()
                    .isInstanceOf(ReplicaException.class)
                    .hasMessageContaining("REASON_LIMIT: the snapshot could not be written: ")
                    .hasMessageContaining("disk1/tmp");
        }
    }

    @Tag("integration")
    @Test
    void stateHashesOfAllNodesAreEqualAlsoAfterASnapshotInstallation() throws Exception {
        try (RaftGroupFixture group = new RaftGroupFixture(root, 3, RaftGroupFixture.options(1_000_000, 0))) {
            int leader = group.awaitLeader();
            int follower = (leader + 1) % 3;
            writeOneByOne(group.replica(leader), StateHashHistory.INTERVAL);
            awaitEqualStateHashes(group, leader, follower);
            assertThat(group.replica(leader).stateHashes())
                    .hasSize(2)
                    .first()
                    .satisfies(hash -> assertThat(hash.index()).isEqualTo(StateHashHistory.INTERVAL));

            group.stop(follower);
            writeMany(group.replica(leader), 4_000);
            get(group.replica(leader).takeSnapshot());
            writeMany(group.replica(leader), 10);
            group.restart(follower);
            get(group.replica(follower)
                    .awaitRevision(group.replica(leader).state().revision()));
            awaitEqualStateHashes(group, leader, follower);
        }
    }

    /** Waits until both nodes report the same newest state hash, and equal hashes at all common indexes. */
    private static void awaitEqualStateHashes(RaftGroupFixture group, int leader, int follower) {
        await().untilAsserted(() -> {
            List<StateHashAt> leaders = group.replica(leader).stateHashes();
            List<StateHashAt> followers = group.replica(follower).stateHashes();
            assertThat(followers.get(followers.size() - 1)).isEqualTo(leaders.get(leaders.size() - 1));
            assertThat(leaders).containsAll(followers);
        });
    }

    private static void writeOneByOne(RaftReplica leader, int writes) throws Exception {
        for (int i = 0; i < writes; i++) {
            get(leader.submit(RaftGroupFixture.register("orders", "one-" + i)));
        }
    }

    @Test
    void stateSurvivesTheStopOfAllNodes() throws Exception {
        try (RaftGroupFixture group = new RaftGroupFixture(root, 3, RaftGroupFixture.options())) {
            int leader = group.awaitLeader();
            long revision = writeMany(group.replica(leader), 50);
            get(group.replica(leader).takeSnapshot());
            revision = Math.max(revision, writeMany(group.replica(leader), 50));
            group.stopAll();
            group.restartAll();
            RaftReplica next = group.replica(group.awaitLeader());
            get(next.awaitRevision(revision));
            assertThat(next.state().catalog().instanceCount()).isEqualTo(100);
        }
    }

    @Test
    @Tag("integration")
    void restartedNodeAppliesItsCommittedEntriesWithoutALeader() throws Exception {
        try (RaftGroupFixture group = new RaftGroupFixture(root, 3, RaftGroupFixture.options())) {
            int leader = group.awaitLeader();
            long revision = writeMany(group.replica(leader), 5);
            group.stopAll();
            group.restart(leader);
            get(group.replica(leader).awaitRevision(revision));
            assertThat(group.replica(leader).state().catalog().instanceCount()).isEqualTo(5);
        }
    }

    @Tag("integration")
    @Test
    void allNodesGetOtherAddressesByTheirConfiguration() throws Exception {
        try (RaftGroupFixture group = new RaftGroupFixture(root, 3, RaftGroupFixture.options())) {
            long revision = writeMany(group.replica(group.awaitLeader()), 20);
            List<Peer> before = group.replica(group.leader()).members();
            group.stopAll();

            group.restartElsewhere();

            RaftReplica leader = group.replica(group.awaitLeader());
            get(leader.awaitRevision(revision));
            assertThat(leader.members())
                    .extracting(Peer::storageId)
                    .isEqualTo(before.stream().map(Peer::storageId).toList());
            assertThat(leader.members())
                    .extracting(Peer::raftAddress)
                    .doesNotContain(before.get(0).raftAddress());
            assertThat(writeMany(leader, 1)).isGreaterThan(revision);
        }
    }

    @Tag("integration")
    @Test
    void emptyDiskIsLetInUnderItsNewStorageIdOnAnIdleCluster() throws Exception {
        try (RaftGroupFixture group = new RaftGroupFixture(root, 3, RaftGroupFixture.options())) {
            int leader = group.awaitLeader();
            int follower = (leader + 1) % 3;
            long revision = writeMany(group.replica(leader), 20);
            group.stop(follower);
            Peer newcomer = group.startEmpty(follower);
            get(RaftGroupFixture.replaceMember(group.replica(leader), newcomer));
            get(group.replica(follower).awaitRevision(revision));
            assertThat(group.replica(leader).members())
                    .filteredOn(peer -> peer.node().equals(newcomer.node()))
                    .containsExactly(newcomer);
            assertThat(group.replica(leader).members()).hasSize(3);
        }
    }

    @Test
    void emptyDiskConfirmsNothingInTheNameOfTheOneBeforeIt() throws Exception {
        try (RaftGroupFixture group = new RaftGroupFixture(root, 3, RaftGroupFixture.shortTimeouts())) {
            int leader = group.awaitLeader();
            int wiped = (leader + 1) % 3;
            RaftReplica isolated = group.replica(leader);
            group.stop(wiped);
            group.startEmpty(wiped);
            get(isolated.linearize());
            group.disconnect((leader + 2) % 3);
            CompletableFuture<Result> write = isolated.submit(RaftGroupFixture.register("orders", "o1"));
            CompletableFuture<Void> barrier = isolated.linearize();
            assertThat(failureOf(write).error().getReason())
                    .isIn(Reason.REASON_UNKNOWN_OUTCOME, Reason.REASON_NOT_LEADER);
            assertThat(failureOf(barrier).error().getReason()).isEqualTo(Reason.REASON_NOT_LEADER);
        }
    }

    private static long writeMany(RaftReplica leader, int count) throws Exception {
        List<CompletableFuture<Result>> writes = new ArrayList<>();
        long base = leader.state().revision();
        for (int i = 0; i < count; i++) {
            writes.add(leader.submit(RaftGroupFixture.register("orders", "o" + base + "-" + i)));
        }
        long revision = 0;
        for (CompletableFuture<Result> write : writes) {
            revision = get(write).getRegister().getHeader().getRevision();
        }
        return revision;
    }
}
