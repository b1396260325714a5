// SPDX-License-Identifier: Apache-2.0
package dev.muster.backup;

import dev.muster.files.DurableFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The data folder of a node with {@code bootstrap: off} that has never had data of a cluster. The node marks it with the
 * file {@code waiting}. No node can start in the folder while this object is open. Not thread-safe.
 */
final class WaitingFolder implements AutoCloseable {
    /** The file that a running node locks. It is never deleted here, so that a node that starts meanwhile finds it locked. */
    static final String LOCK = "lock";

    private static final String MARK = "waiting";

    /** The files and folders that a waiting node creates besides the lock and the mark. The folders are empty. */
    private static final Set<String> OWN = Set.of(
            "identity", "operator-token", "snapshots", "tmp", ".identity.new", ".operator-token.new", ".waiting.new");

    private final Path data;
    private final FileChannel lock;

    private WaitingFolder(Path data, FileChannel lock) {
        this.data = data;
        this.lock = lock;
    }

    /** Whether the folder has the marker file {@code waiting} and the lock file of a node. */
    static boolean isMarked(Path data) {
        return Files.isRegularFile(data.resolve(MARK), LinkOption.NOFOLLOW_LINKS)
                && Files.isRegularFile(data.resolve(LOCK), LinkOption.NOFOLLOW_LINKS);
    }

    /**
     * Locks a marked folder.
     *
     * @throws BackupException if its node runs
     */
    static WaitingFolder lock(Path data) throws IOException {
        FileChannel file = FileChannel.open(data.resolve(LOCK), StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
        try {
            if (!tryLock(file)) {
                throw new BackupException(
                        data,
                        "used by a running node (expected: the folder of a stopped node); stop the node, restore the backup,"
                                + " and start the node again");
            }
            return new WaitingFolder(data, file);
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    private static boolean tryLock(FileChannel file) throws IOException {
        try {
            return file.tryLock() != null;
        } catch (OverlappingFileLockException usedByThisProcess) {
            return false;
        }
    }

    /**
     * Deletes what the waiting node has created, and the mark last, so that an interrupted call can be repeated.
     *
     * @throws BackupException if the folder contains anything else. Releases up to 0.6.0 store data beside the mark.
     */
    void empty() throws IOException {
        List<Path> entries;
        try (var all = Files.list(data)) {
            entries = all.filter(
                            entry -> !entry.endsWith(LOCK) && !entry.endsWith(MARK) && !entry.endsWith("lost+found"))
                    .limit(OWN.size() + 1L)
                    .toList();
        }
        for (Path entry : entries) {
            Optional<Path> other =
                    OWN.contains(String.valueOf(entry.getFileName())) ? firstIn(entry) : Optional.of(entry);
            if (other.isPresent()) {
                throw new BackupException(
                        data,
                        "not empty: it contains " + data.relativize(other.get())
                                + " (expected: only the files of a waiting node); a backup is restored into a new cluster"
                                + " and never replaces the data of a node");
            }
        }
        for (Path entry : entries) {
            Files.delete(entry);
        }
        DurableFile.syncFolder(data);
        DurableFile.delete(data.resolve(MARK));
    }

    private static Optional<Path> firstIn(Path entry) throws IOException {
        if (!Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        try (var content = Files.list(entry)) {
            return content.findFirst();
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
