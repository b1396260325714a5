// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.muster.core.Limits;
import dev.muster.core.apply.CommandResult;
import dev.muster.core.log.EntryCodec;
import dev.muster.core.log.MalformedEntryException;
import dev.muster.internal.v1.Command;
import dev.muster.server.raft.log.Batch;
import dev.muster.server.raft.log.GroupCommit;
import dev.muster.server.raft.log.PendingWriteState;
import dev.muster.server.replica.ReplicaException;
import dev.muster.v1.Instance;
import dev.muster.v1.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class GroupCommitTest {

    /** The batches that the simulated log has received. A test completes the answers. */
    private final List<Batch> appended = new CopyOnWriteArrayList<>();

    private final List<Thread> appenders = new CopyOnWriteArrayList<>();
    private final List<CompletableFuture<ReplicaException>> answers = new CopyOnWriteArrayList<>();
    private final GroupCommit commit =
            new GroupCommit(RaftGroupFixture.CLUSTER, "registry", this::append, () -> 77, notLeader());

    private CompletableFuture<ReplicaException> append(Batch batch) {
        appended.add(batch);
        appenders.add(Thread.currentThread());
        answers.add(new CompletableFuture<>());
        return answers.get(answers.size() - 1);
    }

    @AfterEach
    void close() {
        commit.close();
    }

    @Test
    void nothingEntersBeforeATermBegins() {
        assertThat(rejectionReason(commit.submit(register(1)))).isEqualTo(Reason.REASON_NOT_LEADER);
        assertThat(appended).isEmpty();
    }

    @Test
    void aCommandThatFindsTheWayFreeTakesItAtOnceOnItsOwnThread() {
        commit.open(5);
        submit(1);
        assertThat(appended).hasSize(1);
        assertThat(appenders).containsExactly(Thread.currentThread());
        assertThat(commands(appended.get(0)).get(0).getStamp().getTerm()).isEqualTo(5);
        assertThat(commands(appended.get(0)).get(0).getStamp().getTimeMillis()).isEqualTo(77);
    }

    @Test
    void refusalIsProbedUntilACommandIsCommitted() {
        commit.open(5);
        commit.probeAfterFailure();
        assertThat(commit.openWrites()).isEqualTo(PendingWriteState.NONE);
        submit(1);
        assertThat(commit.openWrites()).isEqualTo(PendingWriteState.WAITING);

        answers.get(0).complete(notLeader());
        commit.probeAfterFailure();
        commit.probeAfterFailure();
        await().until(() -> answers.size() == 2);
        assertThat(commands(appended.get(1))).singleElement().matches(Command::hasBarrier);
        assertThat(commit.openWrites()).isEqualTo(PendingWriteState.REFUSED);

        answers.get(1).complete(null);
        await().until(() -> commit.openWrites() == PendingWriteState.NONE);
        commit.probeAfterFailure();
        assertThat(commit.openWrites()).isEqualTo(PendingWriteState.NONE);
    }

    @Test
    void whatComesTogetherGoesTogether() {
        commit.open(5);
        var _ = commit.submitAll(registers(1, 100));
        assertThat(appended).hasSize(1);
        assertThat(ids(appended.get(0))).isEqualTo(names(1, 100));
    }

    @Test
    void whatComesMeanwhileGathersAndGoesInOrderOnAnotherThread() {
        commit.open(5);
        submit(1);
        IntStream.rangeClosed(2, 50).forEach(this::submit);
        assertThat(appended).hasSize(1);

        answers.get(0).complete(null);
        await().until(() -> appended.size() == 2);
        assertThat(ids(appended.get(1))).isEqualTo(names(2, 50));
        assertThat(appenders.get(1)).isNotSameAs(Thread.currentThread());
    }

    @Test
    void manyCommandsMakeASecondEntryInFlightButNoThird() {
        commit.open(5);
        IntStream.rangeClosed(0, 3 * GroupCommit.MIN_COMMANDS_TO_OVERLAP).forEach(this::submit);

        assertThat(appended).hasSize(2);
        assertThat(ids(appended.get(1))).isEqualTo(names(1, GroupCommit.MIN_COMMANDS_TO_OVERLAP));
    }

    @Test
    void commandsOfOneThreadStayInOrderHoweverManyThreadsBringThem() throws InterruptedException {
        commit.open(5);
        List<Thread> threads = IntStream.range(0, 4)
                .mapToObj(t -> new Thread(() ->
                        IntStream.rangeClosed(t * 1_000 + 1, t * 1_000 + 300).forEach(this::submit)))
                .toList();
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }
        int answered = 0;
        List<String> log = new ArrayList<>();
        while (log.size() < 1_200) {
            int next = answered;
            await().until(() -> answers.size() > next);
            log.addAll(ids(appended.get(next)));
            answers.get(next).complete(null);
            answered++;
        }
        for (int t = 0; t < 4; t++) {
            List<String> own = names(t * 1_000 + 1, t * 1_000 + 300);
            assertThat(log.stream().filter(own::contains)).isEqualTo(own);
        }
    }

    @Test
    void aLogThatThrowsFailsItsCommandsAndTakesTheNextOnes() {
        AtomicBoolean broken = new AtomicBoolean(true);
        GroupCommit.Log log = batch -> {
            if (broken.get()) {
                throw new AssertionError("broken");
            }
            return append(batch);
        };
        try (GroupCommit other = new GroupCommit(RaftGroupFixture.CLUSTER, "registry", log, () -> 77, notLeader())) {
            other.open(5);
            for (int i = 1; i <= 3; i++) {
                assertThat(rejectionReason(other.submit(register(i)))).isEqualTo(Reason.REASON_UNAVAILABLE);
            }
            broken.set(false);
            CompletableFuture<CommandResult> next = other.submit(register(4));
            assertThat(next).isNotDone();
            assertThat(appended).hasSize(1);
        }
    }

    @Test
    void theEndOfATermRefusesWhatWaits() {
        commit.open(5);
        submit(1);
        CompletableFuture<CommandResult> waiting = commit.submit(register(2));
        commit.close(notLeader());
        assertThat(rejectionReason(waiting)).isEqualTo(Reason.REASON_NOT_LEADER);
        answers.forEach(answer -> answer.complete(null));
        assertThat(appended).hasSize(1);
    }

    @Test
    void anEntryIsNeverTooLarge() {
        commit.open(5);
        var _ = commit.submitAll(registers(1, 20_000));
        assertThat(appended.get(0).getContent().size()).isLessThanOrEqualTo(Limits.MAX_ENTRY_BYTES);
        assertThat(commands(appended.get(0))).hasSizeGreaterThan(1_000);
    }

    private void submit(int number) {
        var _ = commit.submit(register(number));
    }

    private static ReplicaException notLeader() {
        return ReplicaException.notLeader("n1", "");
    }

    private static Command register(int number) {
        return RaftGroupFixture.register("orders", "o" + number);
    }

    private static List<Command> registers(int first, int last) {
        return IntStream.rangeClosed(first, last)
                .mapToObj(GroupCommitTest::register)
                .toList();
    }

    private static List<String> names(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(i -> "o" + i).toList();
    }

    private static List<String> ids(Batch batch) {
        return commands(batch).stream()
                .map(command -> instance(command).getKey().getId())
                .toList();
    }

    private static Instance instance(Command command) {
        try {
            return Instance.parseFrom(command.getRegister().getInstance());
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    private static List<Command> commands(Batch batch) {
        try {
            return EntryCodec.decode(
                    RaftGroupFixture.CLUSTER, "registry", batch.getContent().asReadOnlyByteBuffer());
        } catch (MalformedEntryException e) {
            throw new AssertionError(e);
        }
    }

    private static Reason rejectionReason(CompletableFuture<CommandResult> outcome) {
        return Stream.of(outcome)
                .map(future -> future.handle((result, failure) -> failure).join())
                .map(failure -> failure instanceof CompletionException ? failure.getCause() : failure)
                .map(failure -> ((ReplicaException) failure).error().getReason())
                .findFirst()
                .orElseThrow();
    }
}
