// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.backup;

import com.google.protobuf.ByteString;
import dev.muster.core.snapshot.SnapshotCodec;
import dev.muster.memory.MemoryBudget;
import dev.muster.server.replica.AppliedEntry;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.StateAtLogPosition;
import dev.muster.v1.Error;
import dev.muster.v1.FollowBackupResponse;
import dev.muster.v1.FollowedEntry;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A continuous backup for one client: a snapshot of the state, followed by each log entry that is applied to it. The position of
 * the client is a log index and the chained hash of the state at that index. The next entry follows without a gap if it was
 * applied to a state with the same hash. After a gap, or if the client is too slow, the stream sends a new snapshot. Confined to
 * one thread.
 */
public final class FollowStream {
    private static final int FRAME_BYTES = 512 * 1024;
    private static final long WAIT_MILLIS = 500;
    private static final long IDLE_FRAME_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final String groupId;
    private final Replica replica;
    private final EntryTail tail;
    private final PacedOutput<FollowBackupResponse> client;
    private final LongConsumer onBackup;
    private long index;
    private long chain;
    private long sentNanos;
    private volatile @Nullable Error end;

    public FollowStream(
            String groupId,
            Replica replica,
            EntryTail tail,
            PacedOutput<FollowBackupResponse> client,
            LongConsumer onBackup) {
        this.groupId = groupId;
        this.replica = replica;
        this.tail = tail;
        this.client = client;
        this.onBackup = onBackup;
    }

    /** Sends until the client cancels the call. */
    public void run(ByteString token) throws IOException {
        if (token.isEmpty()) {
            sendSnapshot();
        } else {
            FollowToken resumed = FollowToken.decode(token, replica.state());
            index = resumed.index();
            chain = resumed.chain();
        }
        while (!client.isCancelled()) {
            step();
        }
    }

    /** Makes {@link #run} fail with this error as soon as the client has caught up with this node. Any thread may call this. */
    public void endWhenIdle(Error error) {
        end = error;
    }

    private void step() throws IOException {
        Error dismissal = end;
        StateAtLogPosition now = replica.located();
        List<AppliedEntry> next = tail.entriesAbove(index, FRAME_BYTES);
        if (next == null || !isContinuous(now, next)) {
            sendSnapshot();
        } else if (!next.isEmpty()) {
            sendEntries(now, next);
        } else if (dismissal != null) {
            throw new ReplicaException(dismissal);
        } else if (System.nanoTime() - sentNanos >= IDLE_FRAME_NANOS) {
            send(frame(now));
        } else {
            await();
        }
        if (index >= now.index()) {
            onBackup.accept(now.state().clockMillis());
        }
    }

    /** Whether the next entries, or the current state if there are none, continue the state of the client. */
    private boolean isContinuous(StateAtLogPosition now, List<AppliedEntry> next) {
        return next.isEmpty()
                ? now.index() <= index || now.state().chain() == chain
                : next.get(0).chainBefore() == chain;
    }

    private void await() {
        try {
            tail.await(index, WAIT_MILLIS);
        } catch (InterruptedException stopNow) {
            Thread.currentThread().interrupt();
            throw ReplicaException.nodeStops();
        }
    }

    private void sendSnapshot() throws IOException {
        StateAtLogPosition snapshot = replica.located();
        MemoryBudget.Share held = client.holdState();
        try (held;
                ChunkedOutput out = new ChunkedOutput(chunk -> send(FollowBackupResponse.newBuilder()
                        .setHeader(snapshot.state().header(-1))
                        .setChunk(chunk)))) {
            send(FollowBackupResponse.newBuilder()
                    .setHeader(snapshot.state().header(-1))
                    .setBaseBegins(true));
            SnapshotCodec.write(
                    snapshot.state(), new SnapshotCodec.Position(groupId, snapshot.term(), snapshot.index()), out);
        }
        index = snapshot.index();
        chain = snapshot.state().chain();
        send(frame(snapshot).setBaseEnds(true));
    }

    private void sendEntries(StateAtLogPosition now, List<AppliedEntry> entries) throws IOException {
        FollowBackupResponse.Builder frame = FollowBackupResponse.newBuilder();
        for (AppliedEntry entry : entries) {
            frame.addEntries(FollowedEntry.newBuilder()
                    .setIndex(entry.index())
                    .setData(entry.data())
                    .setRevision(entry.revision())
                    .setChain(entry.chain()));
            index = entry.index();
            chain = entry.chain();
        }
        send(frame.mergeFrom(frame(now).build()));
    }

    private FollowBackupResponse.Builder frame(StateAtLogPosition now) {
        return FollowBackupResponse.newBuilder()
                .setHeader(now.state().header(-1))
                .setResumeToken(FollowToken.of(now.state(), index, chain).encode());
    }

    private void send(FollowBackupResponse.Builder frame) throws IOException {
        client.send(frame.build());
        sentNanos = System.nanoTime();
    }
}
