// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lock;

import dev.muster.core.RegistryState;
import dev.muster.core.apply.CommandResult;
import dev.muster.internal.v1.Barrier;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Stamp;
import dev.muster.server.replica.Failures;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.task.EventLoop;
import dev.muster.v1.Error;
import dev.muster.v1.Reason;
import dev.muster.v1.Result;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Submits the lock commands of the leader of one term to the Raft log. The commands are executed only in this term. An answer
 * that needs no command is sent only after a majority has confirmed that this node still leads this term. Confined to the event
 * loop.
 */
final class TermCommandSubmitter {
    /** The delay before the failure of a command is passed to its caller, so that the command is not retried in a tight loop. */
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    private static final Set<Reason> DECISIONS =
            EnumSet.of(Reason.REASON_CONFLICT, Reason.REASON_NOT_FOUND, Reason.REASON_PERMISSION_DENIED);

    private final Replica replica;
    private final EventLoop loop;
    private final LongSupplier wallClock;
    private final long term;

    TermCommandSubmitter(Replica replica, EventLoop loop, LongSupplier wallClock, long term) {
        this.replica = replica;
        this.loop = loop;
        this.wallClock = wallClock;
        this.term = term;
    }

    RegistryState state() {
        return replica.state();
    }

    /** The wall-clock time with which the next command would be stamped. Use it only in the text of messages. */
    long epochMillis() {
        return wallClock.getAsLong();
    }

    /** The client address of this node. */
    String address() {
        return replica.leadership().leaderAddress();
    }

    /** Returns a command builder with this node as the principal. */
    Command.Builder command() {
        return Command.newBuilder()
                .setStamp(Stamp.newBuilder().setNode(replica.node()).setPrincipal(replica.node()));
    }

    /**
     * Submits the commands as one log entry. {@code onSettled} gets their results, failures as errors. By then each command is
     * applied or will never be, even if its outcome is unknown, unless the term has ended.
     */
    void submit(List<Command.Builder> commands, Consumer<List<Result>> onSettled) {
        List<CompletableFuture<CommandResult>> outcomes =
                replica.submitAll(commands.stream().map(this::inThisTerm).toList());
        var _ = CompletableFuture.allOf(outcomes.toArray(CompletableFuture[]::new))
                .whenCompleteAsync(
                        (nothing, failure) -> settle(
                                outcomes.stream()
                                        .map(TermCommandSubmitter::result)
                                        .toList(),
                                onSettled),
                        loop);
    }

    private Command inThisTerm(Command.Builder command) {
        return command.setStamp(command.getStamp().toBuilder().setTerm(term)).build();
    }

    private void settle(List<Result> results, Consumer<List<Result>> onSettled) {
        boolean decided = true;
        boolean unknown = false;
        for (Result result : results) {
            decided &=
                    !result.hasError() || DECISIONS.contains(result.getError().getReason());
            unknown |= result.getError().getReason() == Reason.REASON_UNKNOWN_OUTCOME;
        }
        if (decided || !isCurrent()) {
            onSettled.accept(results);
        } else if (unknown) {
            loop.schedule(RETRY_PAUSE, () -> afterBarrier(() -> onSettled.accept(results)));
        } else {
            loop.schedule(RETRY_PAUSE, () -> onSettled.accept(results));
        }
    }

    /**
     * Runs the task after a barrier command, or when the term has ended. Once the barrier is applied, every earlier command is applied
     * too, or will never be.
     */
    private void afterBarrier(Runnable task) {
        if (!isCurrent()) {
            task.run();
            return;
        }
        var _ = replica.submit(inThisTerm(command().setBarrier(Barrier.getDefaultInstance())))
                .whenCompleteAsync(
                        (result, failure) -> {
                            if (failure == null) {
                                task.run();
                            } else {
                                loop.schedule(RETRY_PAUSE, () -> afterBarrier(task));
                            }
                        },
                        loop);
    }

    /** Answers a call that has caused no command. {@code answer} runs on the event loop, and may throw the error of the call. */
    <R> void answerWhenConfirmed(LockCall<?, R> call, Supplier<R> answer) {
        var _ = replica.confirmLeadership()
                .thenApplyAsync(
                        nothing -> {
                            if (!isCurrent()) {
                                throw notLeader();
                            }
                            return answer.get();
                        },
                        loop)
                .whenComplete((value, failure) -> complete(call, value, failure));
    }

    private static <R> void complete(LockCall<?, R> call, @Nullable R value, @Nullable Throwable failure) {
        if (failure == null) {
            call.answer().complete(value);
        } else {
            call.fail(Failures.unwrap(failure));
        }
    }

    /** Whether this node still leads in this term, as far as it knows. */
    boolean isCurrent() {
        Leadership leadership = replica.leadership();
        return leadership.leads() && leadership.term() == term;
    }

    ReplicaException notLeader() {
        Leadership leadership = replica.leadership();
        return ReplicaException.notLeader(replica.node(), leadership.leads() ? "" : leadership.leaderAddress());
    }

    private static Result result(CompletableFuture<CommandResult> outcome) {
        return outcome.handle((result, failure) -> failure == null
                        ? result.parsed()
                        : Result.newBuilder().setError(error(failure)).build())
                .join();
    }

    private static Error error(Throwable failure) {
        return Failures.unwrap(failure) instanceof ReplicaException known
                ? known.error()
                : Error.newBuilder()
                        .setReason(Reason.REASON_UNKNOWN_OUTCOME)
                        .setMessage("the write may have been executed: " + failure)
                        .build();
    }
}
