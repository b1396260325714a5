// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import com.google.protobuf.Message;
import dev.muster.core.Rejection;
import dev.muster.core.snapshot.SnapshotCodec;
import dev.muster.core.validation.Validation;
import dev.muster.memory.MemoryBudget;
import dev.muster.server.backup.ChunkedOutput;
import dev.muster.server.backup.EntryTail;
import dev.muster.server.backup.FollowStream;
import dev.muster.server.backup.SentBackups;
import dev.muster.server.replica.PartitionStreamCloser;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.StateAtLogPosition;
import dev.muster.server.rpc.access.Caller;
import dev.muster.v1.BackupsGrpc;
import dev.muster.v1.FollowBackupRequest;
import dev.muster.v1.FollowBackupResponse;
import dev.muster.v1.Header;
import dev.muster.v1.Reason;
import dev.muster.v1.SaveBackupRequest;
import dev.muster.v1.SaveBackupResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Creates backups on any node. The state is immutable, so it can be sent at the speed of the client while newer states are
 * created. Each running backup uses a thread, which waits for the client; their number is limited. Thread-safe.
 */
public final class BackupsService extends BackupsGrpc.BackupsImplBase implements AutoCloseable {
    public static final int MAX_BACKUPS = 4;

    private static final long IDLE_SECONDS = 10;

    private final NodeInfo node;
    private final Replica replica;
    private final Reads reads;
    private final EntryTail tail;
    private final PartitionStreamCloser streamCloser;
    private final LongConsumer onBackup;
    private final SentBackups sent = new SentBackups();
    private final ExecutorService writers = new ThreadPoolExecutor(
            0,
            MAX_BACKUPS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            new DefaultThreadFactory("muster-backup", true));

    /** {@code onBackup} receives the time up to which a client has all changes, in milliseconds since 1970. */
    public BackupsService(
            NodeInfo node,
            Replica replica,
            Reads reads,
            EntryTail tail,
            PartitionStreamCloser streamCloser,
            LongConsumer onBackup) {
        this.node = node;
        this.replica = replica;
        this.reads = reads;
        this.tail = tail;
        this.streamCloser = streamCloser;
        this.onBackup = onBackup;
    }

    public SentBackups sent() {
        return sent;
    }

    @Override
    public void save(SaveBackupRequest request, StreamObserver<SaveBackupResponse> observer) {
        PacedSender<SaveBackupResponse> sender = sender(request, observer);
        try {
            Validation.read(request.getRead());
            CompletableFuture<Void> admitted = reads.admitWithin(request.getRead(), UnaryCallCompleter.timeLeft());
            var _ = admitted.whenComplete((nothing, failure) -> {
                if (failure == null) {
                    begin(sender, () -> save(sender));
                } else {
                    sender.fail(failure);
                }
            });
        } catch (Rejection refusal) {
            sender.fail(refusal);
        }
    }

    @Override
    public void follow(FollowBackupRequest request, StreamObserver<FollowBackupResponse> observer) {
        PacedSender<FollowBackupResponse> sender = sender(request, observer);
        begin(sender, () -> {
            FollowStream stream = new FollowStream(node.groupId(), replica, tail, sender, onBackup);
            PartitionStreamCloser.Stay stay = streamCloser.add(stream::endWhenIdle);
            try {
                stream.run(request.getResumeToken());
            } finally {
                stay.remove();
            }
        });
    }

    private <T> PacedSender<T> sender(Message request, StreamObserver<T> client) {
        Caller caller = Caller.current();
        return new PacedSender<>(
                (ServerCallStreamObserver<T>) client,
                reads.budget().earlierStates(),
                () -> caller.checkPermission(replica.state().access(), request));
    }

    private interface Work {
        void run() throws IOException;
    }

    private void begin(PacedSender<?> sender, Work work) {
        try {
            writers.execute(() -> run(sender, work));
        } catch (RejectedExecutionException tooMany) {
            sender.fail(ReplicaException.of(
                    Reason.REASON_LIMIT,
                    "node " + node.node() + " already creates " + MAX_BACKUPS
                            + " backups; try again, or use another node"));
        }
    }

    private void run(PacedSender<?> sender, Work work) {
        try {
            if (replica.state().clusterId().isEmpty()) {
                throw ReplicaException.of(
                        Reason.REASON_UNAVAILABLE,
                        "node " + node.node() + " is not a member of a cluster yet; try again");
            }
            work.run();
            sender.end();
        } catch (IOException | RuntimeException e) {
            sender.fail(e);
        }
    }

    private void save(PacedSender<SaveBackupResponse> sender) throws IOException {
        StateAtLogPosition located = replica.located();
        Header header = located.state().header(0);
        MemoryBudget.Share held = sender.holdState();
        try (held;
                ChunkedOutput out = new ChunkedOutput(chunk -> sender.send(SaveBackupResponse.newBuilder()
                        .setHeader(header)
                        .setChunk(chunk)
                        .build()))) {
            SnapshotCodec.write(
                    located.state(), new SnapshotCodec.Position(node.groupId(), located.term(), located.index()), out);
        }
        sent.add(located.state());
        onBackup.accept(located.state().clockMillis());
    }

    /** Ends running backups with an error. */
    @Override
    public void close() {
        writers.shutdownNow();
    }
}
