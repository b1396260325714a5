// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.server.storage.DataFolder;
import dev.muster.server.task.Fatal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.util.function.CheckedFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SnapshotReceiverTest {
    @TempDir
    private Path root;

    private final List<Fatal.Cause> ends = new ArrayList<>();
    private DataFolder data;
    private SnapshotStore snapshots;
    private SnapshotReceiver receiver;

    @BeforeEach
    void open() {
        data = DataFolder.open(root.resolve("data"), "n1", "test", new Random(1));
        snapshots = new SnapshotStore(data);
        receiver = new SnapshotReceiver(snapshots, (cause, message, why) -> ends.add(cause));
    }

    @AfterEach
    void close() {
        data.close();
    }

    /** Otherwise Ratis would accept no further snapshot, and the leader would transfer each of them completely. */
    @Test
    void nodeEndsWhenASnapshotCannotBeMovedIntoPlace() {
        assertThatThrownBy(() -> receiver.receive(chunk(1, true), ratis(() -> {
                    snapshots.beginInstall();
                    throw new IOException("quota exceeded");
                })))
                .hasMessage("quota exceeded");
        assertThat(ends).containsExactly(Fatal.Cause.LOG_IO);
    }

    @Test
    void pieceThatCannotBeTakenIsForTheLeaderToSendAgain() {
        assertThatThrownBy(() -> receiver.receive(chunk(1, true), ratis(() -> {
                    throw new IOException("a piece is missing");
                })))
                .hasMessage("a piece is missing");
        assertThat(ends).isEmpty();
    }

    @Test
    void nextSnapshotIsRefusedBeforeItIsSentWhileOneIsRead() throws IOException {
        receiver.receive(chunk(1, true), ratis(snapshots::beginInstall));

        assertThatThrownBy(() -> receiver.receive(chunk(0, false), ratis(() -> ends.add(Fatal.Cause.DEFECT))))
                .hasMessageContaining("still being read");
        assertThat(ends).isEmpty();
    }

    @Test
    void olderSnapshotsAreNotReplacedByOneThatCannotBeMadeDurable() throws IOException {
        Path received = Files.createDirectories(data.tmpFolder().resolve("snapshot-a"));
        Files.createSymbolicLink(received.resolve("snapshot.1_7"), received.resolve("lost"));

        assertThatThrownBy(() -> receiver.receive(chunk(1, true), ratis(() -> ends.add(Fatal.Cause.DEFECT))))
                .hasMessageContaining("snapshot.1_7");
        assertThatThrownBy(snapshots::beginInstall).hasMessageContaining("snapshot.1_7");
        assertThat(ends).isEmpty();
    }

    @Test
    void piecesOfASnapshotThatBrokeOffAreDeletedWhenTheNextBegins() throws IOException {
        Files.writeString(
                Files.createDirectories(data.tmpFolder().resolve("snapshot-a")).resolve("snapshot.1_7"), "half");
        Path draft = Files.writeString(data.tmpFolder().resolve("snapshot.1_8"), "of this node");

        receiver.receive(chunk(0, false), ratis(() -> {}));

        assertThat(data.tmpFolder()).isDirectoryContaining(draft::equals);
        assertThat(data.tmpFolder().resolve("snapshot-a")).doesNotExist();
    }

    private interface Step {
        void run() throws IOException;
    }

    private static CheckedFunction<InstallSnapshotRequestProto, InstallSnapshotReplyProto, IOException> ratis(
            Step step) {
        return chunk -> {
            step.run();
            return InstallSnapshotReplyProto.getDefaultInstance();
        };
    }

    private static InstallSnapshotRequestProto chunk(int index, boolean last) {
        return InstallSnapshotRequestProto.newBuilder()
                .setSnapshotChunk(
                        SnapshotChunkProto.newBuilder().setRequestIndex(index).setDone(last))
                .build();
    }
}
