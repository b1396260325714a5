// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.server.Hang;
import dev.muster.server.raft.replication.AppendBackoff;
import dev.muster.server.raft.replication.PeerAppender;
import dev.muster.server.raft.transport.Frame;
import dev.muster.server.raft.transport.PeerLinkFactory;
import dev.muster.server.raft.transport.PeerSecurity;
import dev.muster.server.raft.transport.PeerServer;
import dev.muster.server.replica.Peer;
import dev.muster.v1.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests with a real leader, a real follower and a simulated follower. */
@Timeout(Hang.SECONDS)
final class PeerAppenderTest {
    @TempDir
    Path root;

    @Test
    void followerThatHasTheSnapshotAlreadyGetsTheEntriesBehindIt() throws Exception {
        try (RaftGroupFixture group = new RaftGroupFixture(root, 3, RaftGroupFixture.options(1_000_000, 0))) {
            RaftReplica leader = group.replica(group.awaitLeader());
            Peer stopped = disconnectFollower(group);
            for (int round = 0; round < 20; round++) {
                writeMany(leader, 200);
            }
            long snapshot =
                    leader.takeSnapshot().get(Hang.SECONDS, TimeUnit.SECONDS).index();
            try (SimulatedFollower simulated = new SimulatedFollower(stopped)) {
                simulated.next = 1;
                write(leader, "behind the snapshot");
                await().until(() -> simulated.next > snapshot + 1);
                assertThat(simulated.snapshots).hasValue(1);
                assertThat(simulated.firstIndexes).first().isEqualTo(snapshot + 1);
            }
        }
    }

    @Tag("integration")
    @Test
    void entriesThatWereLostInASilenceAreSentAnewWhenItEnds() throws Exception {
        try (RaftGroupFixture group = new RaftGroupFixture(root, 3, RaftGroupFixture.shortTimeouts())) {
            RaftReplica leader = group.replica(group.awaitLeader());
            Peer stopped = disconnectFollower(group);
            try (SimulatedFollower simulated = new SimulatedFollower(stopped)) {
                write(leader, "before");
                await().until(() -> !simulated.firstIndexes.isEmpty());
                simulated.ignoresAll = true;
                write(leader, "meanwhile");
                await().until(() -> simulated.ignoredEntries.get() > 0 && simulated.ignoredHeartbeats.get() > 1);
                long missed = simulated.next;
                simulated.ignoresAll = false;
                await().until(() -> simulated.next > missed);
            }
        }
    }

    /**
     * Ratis votes only after the appenders have stopped. If they waited for the reply, the next leader would need
     * another election.
     */
    @Test
    void leaderVotesForItsSuccessorWhileAFollowerOwesItAReply() throws Exception {
        try (RaftGroupFixture group = new RaftGroupFixture(root, 3, RaftGroupFixture.options())) {
            int first = group.awaitLeader();
            RaftReplica leader = group.replica(first);
            Peer stopped = disconnectFollower(group);
            try (SimulatedFollower simulated = new SimulatedFollower(stopped)) {
                write(leader, "before");
                await().until(() -> !simulated.firstIndexes.isEmpty());
                simulated.ignoresEntries = true;
                write(leader, "meanwhile");
                await().until(() -> simulated.ignoredEntries.get() > 0);
                long term = leader.leadership().term();
                RaftReplica other = group.replica((first + 2) % 3);
                leader.transferLeadership(other.node()).get(Hang.SECONDS, TimeUnit.SECONDS);
                await().until(() -> other.leadership().leads());
                assertThat(other.leadership().term()).isEqualTo(term + 1);
            }
        }
    }

    /** Otherwise the missing entries would be read for each attempt, and the cost would grow with the write load. */
    @Tag("integration")
    @Test
    void newEntriesDoNotHastenTheNextTryAtAFollowerThatTakesNone() throws Exception {
        try (RaftGroupFixture group = new RaftGroupFixture(root, 3, RaftGroupFixture.options())) {
            RaftReplica leader = group.replica(group.awaitLeader());
            Peer stopped = disconnectFollower(group);
            long start = System.nanoTime();
            try (SimulatedFollower simulated = new SimulatedFollower(stopped)) {
                simulated.refuses = true;
                for (int i = 0; i < 300; i++) {
                    write(leader, "meanwhile " + i);
                }
                await().until(() -> simulated.refusedEntries.get() > 1);
                int attempts = simulated.refusedEntries.get();
                assertThat(attempts)
                        .isLessThanOrEqualTo(1 + (int) ((System.nanoTime() - start) / PeerAppender.RETRY_NANOS));
            }
        }
    }

    @Tag("integration")
    @Test
    void idleLeaderSendsWhatAFollowerHasLost() throws Exception {
        try (RaftGroupFixture group = new RaftGroupFixture(root, 3, RaftGroupFixture.options())) {
            RaftReplica leader = group.replica(group.awaitLeader());
            try (SimulatedFollower simulated = new SimulatedFollower(disconnectFollower(group))) {
                write(leader, "confirmed");
                long next = leader.division().getRaftLog().getNextIndex();
                await().until(() -> Arrays.stream(leader.division().getInfo().getFollowerMatchIndices())
                        .allMatch(index -> index == next - 1));

                simulated.next = 1;

                await().until(() -> simulated.next >= next);
                assertThat(simulated.firstIndexes).contains(1L);
            }
        }
    }

    /** The follower may have an entry 0 of another leader. */
    @Test
    void requestsToAFollowerWithoutACommonEntryCommitOnlyWhatTheyContain() throws Exception {
        try (RaftGroupFixture group = new RaftGroupFixture(root, 3, RaftGroupFixture.options())) {
            RaftReplica leader = group.replica(group.awaitLeader());
            try (SimulatedFollower simulated = new SimulatedFollower(disconnectFollower(group))) {
                simulated.rejectsAll = true;
                await().until(() -> {
                    leader.confirmLeadership().get(Hang.SECONDS, TimeUnit.SECONDS);
                    return simulated.rejected.stream()
                            .anyMatch(request -> !request.hasPreviousLog() && request.getEntriesCount() == 0);
                });
                assertThat(simulated.rejected)
                        .filteredOn(request -> !request.hasPreviousLog())
                        .allSatisfy(
                                request -> assertThat(request.getLeaderCommit()).isLessThan(request.getEntriesCount()));
            }
        }
    }

    @Tag("integration")
    @Test
    void leaderPausesWhileAFollowerRejectsTheSameEntries() throws Exception {
        try (RaftGroupFixture group = new RaftGroupFixture(root, 3, RaftGroupFixture.options())) {
            RaftReplica leader = group.replica(group.awaitLeader());
            try (SimulatedFollower simulated = new SimulatedFollower(disconnectFollower(group))) {
                simulated.rejectsAll = true;
                write(leader, "rejected");
                await().until(() -> simulated.rejectionNanos.size() >= 5);
                // The third, fourth and fifth attempt wait for 1, 2 and 4 times the shortest delay.
                assertThat(simulated.rejectionNanos.get(4) - simulated.rejectionNanos.get(1))
                        .isGreaterThanOrEqualTo(7 * AppendBackoff.MIN_DELAY_NANOS);

                simulated.rejectsAll = false;
                await().until(() -> !simulated.firstIndexes.isEmpty());
            }
        }
    }

    /** The reply of the follower was lost, and no entries follow. */
    @Test
    void followerThatHasCommittedWhatItIsSentAgainCanLead() throws Exception {
        try (RaftGroupFixture group = new RaftGroupFixture(root, 3, RaftGroupFixture.options())) {
            RaftReplica leader = group.replica(group.awaitLeader());
            Peer stopped = disconnectFollower(group);
            try (SimulatedFollower simulated = new SimulatedFollower(stopped)) {
                simulated.hasCommitted = true;
                write(leader, "committed");
                await().until(() -> simulated.refusedEntries.get() > 0);
                var _ = leader.transferLeadership(stopped.node());
                await().until(() -> simulated.elections.get() > 0);
            }
        }
    }

    /** Otherwise no other node could join: Ratis checks joining nodes only while nothing is written. */
    @Tag("integration")
    @Test
    void newcomerThatFallsSilentIsGivenUpThoughWritesGoOn() throws Exception {
        try (RaftGroupFixture group = new RaftGroupFixture(root, 3, RaftGroupFixture.shortTimeouts())) {
            RaftReplica leader = group.replica(group.awaitLeader());
            Peer stopped = disconnectFollower(group);
            Peer joining = new Peer(stopped.node(), "00000000000000cc", stopped.raftAddress(), stopped.clientAddress());
            CompletableFuture<Void> joined = RaftGroupFixture.replaceMember(leader, joining);
            assertThatThrownBy(RaftGroupFixture.replaceMember(leader, joining)::join)
                    .hasMessageContaining("the members could not be changed");
            await("the membership change is given up").until(() -> {
                write(leader, "meanwhile");
                return joined.isCompletedExceptionally();
            });
        }
    }

    /** Disconnects one follower and returns its peer. */
    private static Peer disconnectFollower(RaftGroupFixture group) throws Exception {
        int leader = group.leader();
        int follower = (leader + 1) % 3;
        long revision = write(group.replica(leader), "all have this");
        group.replica(follower).awaitRevision(revision).get(Hang.SECONDS, TimeUnit.SECONDS);
        String node = group.replica(follower).node();
        group.disconnect(follower);
        return group.replica(leader).members().stream()
                .filter(peer -> peer.node().equals(node))
                .findFirst()
                .orElseThrow();
    }

    /** Writes more than one log segment can contain. */
    private static void writeMany(RaftReplica leader, int count) throws Exception {
        List<CompletableFuture<Result>> writes = IntStream.range(0, count)
                .mapToObj(i -> leader.submit(RaftGroupFixture.register("orders", "many" + i)))
                .toList();
        for (CompletableFuture<Result> write : writes) {
            write.get(Hang.SECONDS, TimeUnit.SECONDS);
        }
    }

    private static long write(RaftReplica leader, String id) throws Exception {
        Result result = leader.submit(RaftGroupFixture.register("orders", id.replace(' ', '-')))
                .get(Hang.SECONDS, TimeUnit.SECONDS);
        return result.getRegister().getHeader().getRevision();
    }

    /**
     * Accepts the requests of the leader without storing anything. Answers like a follower whose log ends before
     * {@link #next}.
     */
    private static final class SimulatedFollower implements AutoCloseable {
        private final PeerServer server;
        final List<Long> firstIndexes = new CopyOnWriteArrayList<>();
        final AtomicInteger snapshots = new AtomicInteger();
        final AtomicInteger ignoredEntries = new AtomicInteger();
        final AtomicInteger ignoredHeartbeats = new AtomicInteger();
        final AtomicInteger refusedEntries = new AtomicInteger();
        final AtomicInteger elections = new AtomicInteger();
        final List<AppendEntriesRequestProto> rejected = new CopyOnWriteArrayList<>();
        /** When entries from index 0 on were rejected. */
        final List<Long> rejectionNanos = new CopyOnWriteArrayList<>();
        /** The next index of the simulated log; 0 until the first request of the leader determines it. */
        volatile long next;

        volatile boolean ignoresAll;
        volatile boolean ignoresEntries;
        volatile boolean refuses;
        /** Answers that no entry of its log agrees with the leader, and stores nothing. */
        volatile boolean rejectsAll;
        /** Answers as if all received entries were already committed. */
        volatile boolean hasCommitted;

        SimulatedFollower(Peer self) throws IOException {
            server = new PeerServer(
                    PeerLinkFactory.parseAddress(self.raftAddress()), PeerSecurity.PLAINTEXT, this::handle);
            server.start();
        }

        private CompletableFuture<? extends MessageLite> handle(Frame frame) throws IOException {
            return switch (frame.kind()) {
                case APPEND_ENTRIES -> append(frame.message(AppendEntriesRequestProto.parser()));
                case INSTALL_SNAPSHOT -> alreadyInstalled(frame.message(InstallSnapshotRequestProto.parser()));
                case START_ELECTION -> {
                    elections.incrementAndGet();
                    throw new IOException("it does not lead");
                }
                default -> throw new IOException("it does not vote");
            };
        }

        private CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
                throws IOException {
            boolean heartbeat = request.getEntriesCount() == 0;
            if (refuses && !heartbeat) {
                refusedEntries.incrementAndGet();
                throw new IOException("it takes none");
            }
            if (ignoresAll || (ignoresEntries && !heartbeat)) {
                (heartbeat ? ignoredHeartbeats : ignoredEntries).incrementAndGet();
                return new CompletableFuture<>();
            }
            if (rejectsAll) {
                return CompletableFuture.completedFuture(reject(request));
            }
            long begins = request.hasPreviousLog() ? request.getPreviousLog().getIndex() + 1 : 0;
            if (next == 0) {
                next = begins;
            }
            boolean fits = begins <= next
                    && (request.hasPreviousLog()
                            || heartbeat
                            || request.getEntries(0).getIndex() == 0);
            if (hasCommitted && !heartbeat) {
                refusedEntries.incrementAndGet();
                fits = false;
                next = Math.max(next, begins + request.getEntriesCount());
            }
            if (fits && !heartbeat) {
                firstIndexes.add(request.getEntries(0).getIndex());
                next = Math.max(next, begins + request.getEntriesCount());
            }
            return CompletableFuture.completedFuture(AppendEntriesReplyProto.newBuilder()
                    .setServerReply(replyTo(request.getServerRequest(), fits))
                    .setTerm(request.getLeaderTerm())
                    .setResult(fits ? AppendResult.SUCCESS : AppendResult.INCONSISTENCY)
                    .setNextIndex(next)
                    .setMatchIndex(fits && !heartbeat ? next - 1 : -1)
                    .setFollowerCommit(next - 1)
                    .setIsHearbeat(heartbeat)
                    .build());
        }

        private AppendEntriesReplyProto reject(AppendEntriesRequestProto request) {
            rejected.add(request);
            if (request.getEntriesCount() > 0 && !request.hasPreviousLog()) {
                rejectionNanos.add(System.nanoTime());
            }
            return AppendEntriesReplyProto.newBuilder()
                    .setServerReply(replyTo(request.getServerRequest(), false))
                    .setTerm(request.getLeaderTerm())
                    .setResult(AppendResult.INCONSISTENCY)
                    .setFollowerCommit(-1)
                    .build();
        }

        private CompletableFuture<InstallSnapshotReplyProto> alreadyInstalled(InstallSnapshotRequestProto request) {
            snapshots.incrementAndGet();
            next = request.getSnapshotChunk().getTermIndex().getIndex() + 1;
            return CompletableFuture.completedFuture(InstallSnapshotReplyProto.newBuilder()
                    .setServerReply(replyTo(request.getServerRequest(), true))
                    .setTerm(request.getLeaderTerm())
                    .setResult(InstallSnapshotResult.ALREADY_INSTALLED)
                    .build());
        }

        private static RaftRpcReplyProto replyTo(RaftRpcRequestProto request, boolean success) {
            return RaftRpcReplyProto.newBuilder()
                    .setRequestorId(request.getRequestorId())
                    .setReplyId(request.getReplyId())
                    .setRaftGroupId(request.getRaftGroupId())
                    .setCallId(request.getCallId())
                    .setSuccess(success)
                    .build();
        }

        @Override
        public void close() throws IOException {
            server.close();
        }
    }
}
