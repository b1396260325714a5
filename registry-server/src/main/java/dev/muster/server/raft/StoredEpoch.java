// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import dev.muster.server.replica.LocatedState;
import dev.muster.server.storage.DataFolder;
import dev.muster.server.storage.Identity;
import dev.muster.server.storage.StorageException;
import dev.muster.server.storage.StorageException.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.util.OptionalLong;

/**
 * Finds out in which epoch the cluster of a node is, before its replica starts. Reads a whole snapshot and changes nothing.
 * Stateless.
 */
public final class StoredEpoch {
    private StoredEpoch() {}

    /**
     * The number of the epoch, counted over all restores. Empty if the node has not received the state of its cluster yet.
     *
     * @throws StorageException if the data folder cannot be read
     */
    public static OptionalLong ordinal(DataFolder folder) {
        try {
            if (Files.exists(folder.backupFile())) {
                return OptionalLong.of(
                        RestoreBootstrap.read(folder.backupFile()).state().epochOrdinal() + 1);
            }
            // A damaged snapshot is skipped here. The start of the replica reports it.
            LocatedState snapshot = new SnapshotStore(folder).newest((file, cause) -> {});
            if (snapshot != null) {
                return OptionalLong.of(ordinal(snapshot, folder.identity().clusterId()));
            }
            // Only a cluster in its first epoch has a log that begins without a snapshot.
            return folder.identity().phase() == Identity.Phase.MEMBER ? OptionalLong.of(1) : OptionalLong.empty();
        } catch (IOException e) {
            throw new StorageException(Kind.IO, "cannot read " + folder.snapshotFolder() + ": " + e.getMessage(), e);
        }
    }

    /** The first snapshot after a restore still has the epoch of the backup. The log begins the next one. */
    private static long ordinal(LocatedState snapshot, String clusterId) {
        long ordinal = snapshot.state().epochOrdinal();
        return snapshot.state().clusterId().equals(clusterId) ? ordinal : ordinal + 1;
    }
}
