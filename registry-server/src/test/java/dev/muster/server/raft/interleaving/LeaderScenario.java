// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.interleaving;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.server.Hang;
import dev.muster.server.raft.RaftGroupFixture;
import dev.muster.server.replica.Failures;
import dev.muster.server.replica.ReplicaException;
import dev.muster.v1.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/** Lets the leader of term 2 write or read while its leadership ends, and checks what it tells its caller. */
final class LeaderScenario implements Scenario<LeaderScenario.Operation> {
    private static final String WRITTEN = "the-written-instance";
    private static final long NEXT_TERM = 3;

    enum Operation {
        WRITE,
        READ,
        /** A successor has acknowledged a write before the read begins, and the node does not know of it. */
        READ_AFTER_SUCCESSOR,
        /** n3 stands for election, while n2 still follows the node. */
        VOTE,
        /** n2 and n3 have elected a successor, which sends its first entry. */
        SUCCESSOR,
        /** After the successor the node is elected again, but cannot commit yet. */
        REELECTION,
        RESIGNATION
    }

    private final LoneNode node;
    private final List<CompletableFuture<?>> calls = new ArrayList<>();
    private CompletableFuture<Boolean> isVoteGranted = CompletableFuture.completedFuture(false);
    private @Nullable CompletableFuture<?> write;

    /** The log of the successor, whose last entry is a write that it has acknowledged. Empty before its election. */
    private List<LogEntryProto> successor = List.of();

    /** Tries the orders of each call with each end of the leadership, with this directory for the node. */
    public static void explore(Path root) throws Exception {
        List<Operation> ends =
                List.of(Operation.VOTE, Operation.SUCCESSOR, Operation.REELECTION, Operation.RESIGNATION);
        new Explorer<Operation>(root, (node, pair) -> new LeaderScenario(node))
                .explore(Stream.of(Operation.WRITE, Operation.READ, Operation.READ_AFTER_SUCCESSOR)
                        .flatMap(call ->
                                ends.stream().flatMap(end -> Stream.of(List.of(call, end), List.of(end, call)))));
    }

    private LeaderScenario(LoneNode node) {
        this.node = node;
        var _ = node.send(node.messages.handOver(2, TermIndex.valueOf(1, 2)));
        await("both followers have the first command of the term")
                .pollInterval(Duration.ofMillis(1))
                .until(() -> node.replica.leadership().leads() && node.n2.log().equals(node.n3.log()));
    }

    @Override
    public void start(Operation operation) {
        switch (operation) {
            case WRITE -> write = node.begin(() -> node.replica.submit(RaftGroupFixture.register("orders", WRITTEN)));
            case READ -> read();
            case READ_AFTER_SUCCESSOR -> {
                electSuccessor();
                read();
            }
            case VOTE -> requestVote();
            case SUCCESSOR -> calls.add(sendEntryOfSuccessor());
            case REELECTION ->
                calls.add(sendEntryOfSuccessor().thenCompose(stored -> {
                    peers().forEach(ScriptedPeer::pauseDisk);
                    return node.send(node.messages.handOver(3, last(successor)));
                }));
            case RESIGNATION -> calls.add(node.call(() -> resign().isDone()));
        }
    }

    /** A read fails, or sees each write that was acknowledged before it began. */
    private void read() {
        TermIndex acknowledged = last(successor.isEmpty() ? node.n2.log() : successor);
        calls.add(node.begin(() -> node.replica.linearize().handle((done, failure) -> {
            if (failure == null) {
                var state = node.replica.located();
                assertThat(TermIndex.valueOf(state.term(), state.index()))
                        .as("the state that a linearizable read sees")
                        .isGreaterThanOrEqualTo(acknowledged);
            }
            return null;
        })));
    }

    private void requestVote() {
        synchronized (node.n3) {
            node.n3.enterTerm(NEXT_TERM, node.n3.log());
        }
        isVoteGranted = node.send(node.messages.vote(3, NEXT_TERM, last(node.n3.log())))
                .thenApply(reply ->
                        reply.isPresent() && reply.get().getServerReply().getSuccess());
    }

    /** The follower with the longer log wins, and both store its entry. */
    private void electSuccessor() {
        if (!successor.isEmpty()) {
            return;
        }
        synchronized (node.n2) {
            synchronized (node.n3) {
                List<LogEntryProto> log = new ArrayList<>(longerLog());
                log.add(Messages.entry(NEXT_TERM, log.size()));
                successor = log;
                peers().forEach(peer -> peer.enterTerm(NEXT_TERM, log));
            }
        }
    }

    private CompletableFuture<Optional<AppendEntriesReplyProto>> sendEntryOfSuccessor() {
        electSuccessor();
        int index = successor.size() - 1;
        return node.send(node.messages.append(
                3, NEXT_TERM, last(successor.subList(0, index)), successor.subList(index, index + 1), index - 1));
    }

    /** Nobody waits for the answer: Ratis lets the request time out if the leadership ends for another reason meanwhile. */
    private CompletableFuture<?> resign() throws IOException {
        return node.division
                .getRaftServer()
                .transferLeadershipAsync(new TransferLeadershipRequest(
                        ClientId.randomId(), node.division.getId(), node.messages.group(), 0, null, Hang.MILLIS));
    }

    @Override
    public void checkAtEnd() throws Exception {
        node.awaitAnswers();
        peers().forEach(ScriptedPeer::resumeDisk);
        CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new)).get(Hang.SECONDS, SECONDS);
        if (write != null) {
            checkWrite(write.handle((result, failure) -> failure).get(Hang.SECONDS, SECONDS));
        }
    }

    /** The next leader has an acknowledged write, and no log has a write that was reported as not executed. */
    private void checkWrite(@Nullable Throwable failure) throws IOException {
        if (failure == null) {
            assertThat(isVoteGranted.join() ? node.n3.log() : longerLog())
                    .as("the log of the next leader")
                    .anyMatch(LeaderScenario::isWrite);
        } else if (((ReplicaException) Failures.unwrap(failure)).error().getReason() != Reason.REASON_UNKNOWN_OUTCOME) {
            assertThat(Stream.concat(node.files.log().stream(), peers().flatMap(peer -> peer.received().stream())))
                    .as("the entries after %s", failure)
                    .noneMatch(LeaderScenario::isWrite);
        }
    }

    private static boolean isWrite(LogEntryProto entry) {
        return entry.getStateMachineLogEntry().getLogData().toStringUtf8().contains(WRITTEN);
    }

    private List<LogEntryProto> longerLog() {
        return node.n2.log().size() > node.n3.log().size() ? node.n2.log() : node.n3.log();
    }

    private static TermIndex last(List<LogEntryProto> log) {
        return TermIndex.valueOf(log.get(log.size() - 1));
    }

    private Stream<ScriptedPeer> peers() {
        return Stream.of(node.n2, node.n3);
    }
}
