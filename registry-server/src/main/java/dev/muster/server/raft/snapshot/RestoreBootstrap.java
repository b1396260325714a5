// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.snapshot;

import dev.muster.core.RegistryState;
import dev.muster.core.snapshot.SnapshotCodec;
import dev.muster.core.snapshot.SnapshotCodec.Position;
import dev.muster.core.snapshot.SnapshotCodec.Snapshot;
import dev.muster.files.DurableFile;
import dev.muster.reserved.FeatureLevels;
import dev.muster.server.storage.DataFolder;
import dev.muster.server.storage.StorageException;
import dev.muster.server.storage.StorageException.Kind;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Turns the backup in the data folder of a founder into the first snapshot of the new cluster, before the log exists.
 * All founders have the same backup and therefore start with the same state. The first leader then starts a new epoch
 * with a command. If the process ends before the operation is complete, the next start repeats it. Stateless.
 */
public final class RestoreBootstrap {
    /**
     * The log position of the first snapshot, before every entry that the first leader appends. The term is 1, because
     * a node in term 0 counts as having an empty log, and the other founders would not elect it.
     */
    static final TermIndex POSITION = TermIndex.valueOf(1, 1);

    private RestoreBootstrap() {}

    /** Installs the backup as the first snapshot and deletes it. Does nothing if the folder contains no backup. */
    public static void installBackup(DataFolder folder) throws IOException {
        Path backup = folder.backupFile();
        if (!Files.exists(backup)) {
            return;
        }
        if (Files.exists(folder.raftFolder())) {
            throw new StorageException(
                    Kind.UNUSABLE,
                    "data folder of node " + folder.identity().node()
                            + " contains both a log and a backup for a new cluster, " + backup
                            + "; restore a backup only into an empty folder");
        }
        Path draft = folder.tmpFolder().resolve(SnapshotStore.name(POSITION));
        write(read(backup), draft);
        DurableFile.sync(draft);
        DurableFile.move(draft, folder.snapshotFolder().resolve(SnapshotStore.name(POSITION)));
        DurableFile.delete(backup);
    }

    static Snapshot read(Path backup) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(backup), 1 << 16)) {
            return SnapshotCodec.read(in);
        } catch (IOException e) {
            throw new StorageException(
                    Kind.UNUSABLE, backup + ": " + e.getMessage() + "; empty the data folder and restore again", e);
        }
    }

    /** Raises an old state before its new epoch begins, so that the restore protects its locks and numbers as it does today. */
    private static RegistryState raised(RegistryState state) {
        return state.featureLevel() < FeatureLevels.FLOOR
                ? state.toBuilder().featureLevel(FeatureLevels.FLOOR).build()
                : state;
    }

    private static void write(Snapshot backup, Path draft) throws IOException {
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(draft), 1 << 16)) {
            Position position = new Position(backup.header().getGroupId(), POSITION.getTerm(), POSITION.getIndex());
            SnapshotCodec.write(raised(backup.state()), position, out);
        }
    }
}
