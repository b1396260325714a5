// SPDX-License-Identifier: Apache-2.0
package dev.muster.backup;

import dev.muster.core.snapshot.SnapshotCodec.Snapshot;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/**
 * Puts a backup into the empty data folder of a new node. When the node starts for the first time, it founds a new
 * cluster with the other nodes that have the same backup. The new cluster starts a new epoch. Stateless.
 */
public final class Restore {
    /** The file name under which a node expects the backup. */
    static final String FILE_NAME = "restore";

    private Restore() {}

    /**
     * Verifies the backup, which is a file or the folder of a followed backup, and copies its state into the data folder. After a
     * failure, the data folder contains nothing that a node would start with. The data folder of a stopped node that waits for a
     * backup counts as empty.
     *
     * @throws BackupException if the backup is incomplete or damaged, or the data folder is not empty
     */
    public static BackupSummary into(Path data, Path backup) throws IOException {
        Snapshot restored = Files.isDirectory(backup) ? BackupFolder.read(backup) : BackupFile.read(backup);
        if (!WaitingFolder.isMarked(data)) {
            return write(restored, data);
        }
        try (WaitingFolder waiting = WaitingFolder.lock(data)) {
            waiting.empty();
            return write(restored, data);
        }
    }

    private static BackupSummary write(Snapshot restored, Path data) throws IOException {
        createEmptyFolder(data);
        return BackupFile.write(restored, data.resolve(FILE_NAME));
    }

    private static void createEmptyFolder(Path data) throws IOException {
        try (var entries = Files.isDirectory(data) ? Files.list(data) : java.util.stream.Stream.<Path>empty()) {
            // Ignores lost+found, which the root of a new disk has, and the lock file, which a waiting node leaves.
            List<Path> found = entries.filter(
                            entry -> !entry.endsWith("lost+found") && !entry.endsWith(WaitingFolder.LOCK))
                    .limit(2)
                    .toList();
            // If only the restore file exists, an earlier restore has done its work, even if it was interrupted: that
            // file appears only when it is complete.
            if (found.equals(List.of(data.resolve(FILE_NAME)))) {
                throw new BackupException(
                        data,
                        "not empty (expected: an empty or absent folder); an earlier restore into it is complete: start the"
                                + " node, or delete " + FILE_NAME + " there to restore another backup");
            }
            if (!found.isEmpty()) {
                throw new BackupException(
                        data,
                        "not empty (expected: an empty or absent folder); a backup is restored into a new cluster and"
                                + " never replaces the data of a node");
            }
        } catch (NotDirectoryException e) {
            throw new BackupException(data, "not a folder", e);
        }
        Files.createDirectories(data);
        if (FileSystems.getDefault().supportedFileAttributeViews().contains("posix")) {
            restrictToOwner(data);
        }
    }

    private static void restrictToOwner(Path data) throws IOException {
        try {
            Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwx------"));
        } catch (FileSystemException notTheOwner) {
            // A volume of Kubernetes belongs to root, and the node writes to it as a member of its group.
            // The node accepts such a folder as it is. If the folder cannot be written, the next step fails.
        }
    }
}
