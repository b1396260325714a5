// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.snapshot;

import dev.muster.core.EpochPosition;
import dev.muster.core.RegistryState;
import dev.muster.server.replica.StateAtLogPosition;
import dev.muster.server.storage.DataFolder;
import dev.muster.server.storage.Identity;
import dev.muster.server.storage.StorageException;
import dev.muster.server.storage.StorageException.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;

/**
 * Finds out in which epoch the cluster of a node is, before its replica starts. Reads a whole snapshot and changes nothing.
 * Stateless.
 */
public final class StoredEpochReader {
    private StoredEpochReader() {}

    /**
     * Returns the number of the cluster's current epoch and a revision in it, according to the data folder. If the node
     * has only the backup from which its cluster was restored, this is the earliest position at which the epoch can
     * begin. Empty if the node has not received the state of its cluster yet.
     *
     * @throws StorageException if the data folder cannot be read
     */
    public static Optional<EpochPosition> position(DataFolder folder) {
        try {
            if (Files.exists(folder.backupFile())) {
                return Optional.of(
                        after(RestoreBootstrap.read(folder.backupFile()).state()));
            }
            // A damaged snapshot is skipped here. The start of the replica reports it.
            StateAtLogPosition snapshot = new SnapshotStore(folder).newest((file, cause) -> {});
            if (snapshot != null) {
                // The first snapshot after a restore still has the epoch of the backup. The log begins the next one.
                RegistryState state = snapshot.state();
                boolean own = state.clusterId().equals(folder.identity().clusterId());
                return Optional.of(own ? EpochPosition.of(state) : after(state));
            }
            // Only a cluster in its first epoch has a log that begins without a snapshot.
            return folder.identity().phase() == Identity.Phase.MEMBER
                    ? Optional.of(new EpochPosition(1, 0))
                    : Optional.empty();
        } catch (IOException e) {
            throw new StorageException(Kind.IO, "cannot read " + folder.snapshotFolder() + ": " + e.getMessage(), e);
        }
    }

    private static EpochPosition after(RegistryState backup) {
        return EpochPosition.afterRestore(backup, backup.clockMillis());
    }
}
