// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import dev.muster.core.Limits;
import dev.muster.core.apply.CommandResult;
import dev.muster.core.log.EntryCodec;
import dev.muster.internal.v1.Barrier;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Stamp;
import dev.muster.server.raft.background.BackgroundTasks;
import dev.muster.server.replica.ReplicaException;
import dev.muster.v1.Reason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Group commit: combines commands that wait at the same time into one log entry, which shares the cost of its fsyncs
 * and messages. While one entry is being committed, the next one collects commands. The size of a batch therefore
 * follows the load, and no command waits for a timer.
 *
 * <p>Accepts commands only while this node is the leader and the first command of its term is applied. Commands enter
 * the log in the order of the calls. Thread-safe.
 *
 * <p>A command is appended to the log by the thread of the caller, unless it has to wait for an entry that is
 * in flight. Then it is collected, and a thread of this class appends it later, because the thread that completes an
 * entry has to apply further ones.
 */
public final class GroupCommit implements AutoCloseable {
    private static final int MAX_IN_FLIGHT = 2;

    /**
     * The number of queued commands from which a second entry is appended while one is still in flight. Fewer commands wait for that
     * entry, unless they fill an entry, because an entry costs the cluster as much as dozens of commands, and a follower takes one
     * request at a time anyway.
     */
    public static final int MIN_COMMANDS_TO_OVERLAP = 64;

    /**
     * Appends a batch to the log. Completes when its outcome is known: with null if it was applied, with an error if it
     * was rejected, or exceptionally.
     */
    @FunctionalInterface
    public interface Log {
        CompletableFuture<@Nullable ReplicaException> append(Batch batch);
    }

    private final String clusterId;
    private final String groupId;
    private final Log log;
    private final LongSupplier wallClockMillis;
    private final ExecutorService committer;

    @GuardedBy("this")
    private final ArrayDeque<Batch.PendingCommand> queue = new ArrayDeque<>();

    @GuardedBy("this")
    private int queuedBytes;

    @GuardedBy("this")
    private int inFlight;
    /** Whether a thread is appending a batch. Only one thread does so at a time, to preserve the order. */
    @GuardedBy("this")
    private boolean appending;

    @GuardedBy("this")
    private long term = -1;

    @GuardedBy("this")
    private ReplicaException closedError;

    @GuardedBy("this")
    private boolean stopped;

    @GuardedBy("this")
    private boolean hasLastEntryFailed;

    public GroupCommit(
            String clusterId, String groupId, Log log, LongSupplier wallClockMillis, ReplicaException closedError) {
        this.clusterId = clusterId;
        this.groupId = groupId;
        this.log = log;
        this.wallClockMillis = wallClockMillis;
        this.closedError = closedError;
        this.committer = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                BackgroundTasks.daemonThreads("muster-group-commit"),
                new ThreadPoolExecutor.DiscardPolicy());
    }

    /** Accepts commands from now on, in this term. */
    public synchronized void open(long newTerm) {
        term = newTerm;
    }

    /** Rejects commands from now on. The commands in the queue fail with the same error; none of them was executed. */
    public void close(ReplicaException error) {
        List<Batch.PendingCommand> rejected;
        synchronized (this) {
            term = -1;
            hasLastEntryFailed = false;
            closedError = error;
            rejected = List.copyOf(queue);
            queue.clear();
            queuedBytes = 0;
        }
        rejected.forEach(command -> command.outcome().completeExceptionally(error));
    }

    public CompletableFuture<CommandResult> submit(Command command) {
        CompletableFuture<CommandResult> outcome = enqueue(command);
        appendQueued();
        return outcome;
    }

    /** Submits several commands, which form one log entry if they fit into it. */
    public List<CompletableFuture<CommandResult>> submitAll(List<Command> commands) {
        List<CompletableFuture<CommandResult>> outcomes =
                commands.stream().map(this::enqueue).toList();
        appendQueued();
        return outcomes;
    }

    public synchronized PendingWriteState openWrites() {
        if (hasLastEntryFailed) {
            return PendingWriteState.REFUSED;
        }
        return isIdle() ? PendingWriteState.NONE : PendingWriteState.WAITING;
    }

    /**
     * Submits a no-op command if the last entry has failed and no other write follows. Its outcome distinguishes a
     * transient failure from a lasting one. Does not wait for the log.
     */
    public synchronized void probeAfterFailure() {
        if (hasLastEntryFailed && isIdle()) {
            var _ = enqueue(Command.newBuilder()
                    .setBarrier(Barrier.getDefaultInstance())
                    .build());
            committer.execute(this::appendQueued);
        }
    }

    @GuardedBy("this")
    private boolean isIdle() {
        return inFlight == 0 && queue.isEmpty();
    }

    private CompletableFuture<CommandResult> enqueue(Command command) {
        CompletableFuture<CommandResult> outcome = new CompletableFuture<>();
        int size = command.getSerializedSize();
        ReplicaException rejection = size > Limits.MAX_COMMAND_BYTES
                ? ReplicaException.of(
                        Reason.REASON_INVALID,
                        "command: " + size + " bytes (expected: at most " + Limits.MAX_COMMAND_BYTES + ")")
                : enqueue(new Batch.PendingCommand(command, outcome), size);
        if (rejection != null) {
            outcome.completeExceptionally(rejection);
        }
        return outcome;
    }

    private synchronized @Nullable ReplicaException enqueue(Batch.PendingCommand command, int size) {
        if (term < 0) {
            return closedError;
        }
        if (queuedBytes + size > Limits.MAX_QUEUED_BYTES) {
            return ReplicaException.of(
                    Reason.REASON_LIMIT,
                    "the node has " + queuedBytes + " bytes of writes waiting (at most " + Limits.MAX_QUEUED_BYTES
                            + "); send fewer at the same time and try again");
        }
        queue.add(command);
        queuedBytes += size;
        return null;
    }

    private void appendQueued() {
        for (NextEntry next = nextEntry(); next != null; next = nextEntry()) {
            try {
                append(next);
            } finally {
                appendFinished();
            }
        }
    }

    /** The commands of the next log entry and their common stamp. */
    private record NextEntry(List<Batch.PendingCommand> commands, Stamp stamp) {}

    private synchronized @Nullable NextEntry nextEntry() {
        if (stopped || appending || !isEntryDue()) {
            return null;
        }
        List<Batch.PendingCommand> commands = new ArrayList<>();
        int bytes = 0;
        while (!queue.isEmpty() && commands.size() < Limits.MAX_ENTRY_COMMANDS) {
            int size = queue.peek().command().getSerializedSize();
            if (!commands.isEmpty() && bytes + size > Limits.MAX_ENTRY_FILL_BYTES) {
                break;
            }
            commands.add(queue.remove());
            bytes += size;
            queuedBytes -= size;
        }
        appending = true;
        inFlight++;
        return new NextEntry(
                commands,
                Stamp.newBuilder()
                        .setTimeMillis(wallClockMillis.getAsLong())
                        .setTerm(term)
                        .build());
    }

    @GuardedBy("this")
    private boolean isEntryDue() {
        if (inFlight == 0) {
            return !queue.isEmpty();
        }
        return inFlight < MAX_IN_FLIGHT
                && (queue.size() >= MIN_COMMANDS_TO_OVERLAP || queuedBytes >= Limits.MAX_ENTRY_FILL_BYTES);
    }

    private synchronized void appendFinished() {
        appending = false;
    }

    private void append(NextEntry entry) {
        Batch batch = null;
        try {
            batch = batch(entry);
            Batch appended = batch;
            var _ = log.append(appended).whenComplete((failure, thrown) -> onCompleted(appended, failure, thrown));
        } catch (RuntimeException | Error defect) {
            // The callers of these commands receive the error. Later commands are not affected.
            onCompleted(batch == null ? new Batch(entry.commands(), ByteString.EMPTY) : batch, null, defect);
        }
    }

    private Batch batch(NextEntry entry) {
        List<Command> commands = new ArrayList<>(entry.commands().size());
        Stamp original = Stamp.getDefaultInstance();
        Stamp stamp = withTimeAndTerm(original, entry.stamp());
        for (Batch.PendingCommand pending : entry.commands()) {
            Stamp next = pending.command().getStamp();
            // Consecutive commands of one client usually have the same stamp.
            if (!next.equals(original)) {
                original = next;
                stamp = withTimeAndTerm(original, entry.stamp());
            }
            commands.add(pending.command().toBuilder().setStamp(stamp).build());
        }
        return new Batch(entry.commands(), EntryCodec.encode(clusterId, groupId, commands));
    }

    /**
     * Returns {@code original} with the time of {@code stamp}, and with the term of {@code stamp} if it has none. An
     * existing term is kept, because the command was decided in that term and must only be executed in it.
     */
    private static Stamp withTimeAndTerm(Stamp original, Stamp stamp) {
        Stamp.Builder result = original.toBuilder().setTimeMillis(stamp.getTimeMillis());
        if (original.getTerm() == 0) {
            result.setTerm(stamp.getTerm());
        }
        return result.build();
    }

    private void onCompleted(Batch batch, @Nullable ReplicaException failure, @Nullable Throwable thrown) {
        boolean more;
        synchronized (this) {
            inFlight--;
            hasLastEntryFailed = term >= 0 && (failure != null || thrown != null);
            more = isEntryDue();
        }
        if (more) {
            committer.execute(this::appendQueued);
        }
        if (thrown != null) {
            batch.fail(ReplicaException.of(
                    batch.appended() ? Reason.REASON_UNKNOWN_OUTCOME : Reason.REASON_UNAVAILABLE,
                    "the write could not be appended to the log: " + thrown));
        } else if (failure != null) {
            batch.fail(failure);
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            stopped = true;
        }
        committer.shutdown();
        close(ReplicaException.of(Reason.REASON_UNAVAILABLE, "this node stops; use another one"));
    }
}
