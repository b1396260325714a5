// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.snapshot;

import dev.muster.server.task.Fatal;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.util.function.CheckedFunction;

/**
 * Passes the chunks of a snapshot from the leader to Ratis, which writes them. With the last chunk, Ratis replaces the
 * older snapshots. Thread-safe.
 *
 * <p>Works around three faults of Ratis 3.3.1. It keeps the chunks of an interrupted transfer. It deletes the older
 * snapshots before the new one is durable. And it continues when it cannot move the new snapshot into place: every
 * later snapshot would fail, each after a complete transfer.
 */
public final class SnapshotReceiver {
    private final SnapshotStore snapshots;
    private final Fatal fatal;

    public SnapshotReceiver(SnapshotStore snapshots, Fatal fatal) {
        this.snapshots = snapshots;
        this.fatal = fatal;
    }

    /**
     * Installs one chunk.
     *
     * @throws IOException if the chunk cannot be installed now; the leader then sends the snapshot again
     */
    public InstallSnapshotReplyProto receive(
            InstallSnapshotRequestProto chunk,
            CheckedFunction<InstallSnapshotRequestProto, InstallSnapshotReplyProto, IOException> ratis)
            throws IOException {
        if (snapshots.isInstalling()) {
            throw new IOException("the previous snapshot is still being read; try again");
        }
        if (chunk.getSnapshotChunk().getRequestIndex() == 0) {
            snapshots.deleteReceived();
        }
        if (chunk.getSnapshotChunk().getDone()) {
            // Fsyncs most of the data here, where this thread holds no lock of Ratis.
            snapshots.syncReceived();
        }
        try {
            return ratis.apply(chunk);
        } catch (IOException | RuntimeException e) {
            if (snapshots.isInstalling()) {
                fatal.end(Fatal.Cause.LOG_IO, "a snapshot from the leader could not be moved into place: " + e, e);
            }
            throw e;
        }
    }
}
