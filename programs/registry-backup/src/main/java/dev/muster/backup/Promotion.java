// SPDX-License-Identifier: Apache-2.0
package dev.muster.backup;

import dev.muster.core.snapshot.SnapshotCodec.Snapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * Turns a followed backup into a backup file from which a standby site founds its cluster. The folder is locked meanwhile, and
 * cannot be continued afterwards: the cluster that it followed is replaced. Not thread-safe.
 */
public final class Promotion implements AutoCloseable {
    private final Path folder;
    private final FollowedSite site;
    private final Snapshot snapshot;
    private final BackupSummary backup;

    private Promotion(Path folder, FollowedSite site, Snapshot snapshot) {
        this.folder = folder;
        this.site = site;
        this.snapshot = snapshot;
        this.backup = BackupSummary.of(snapshot.header(), snapshot.state(), 0);
    }

    /**
     * Reads and verifies the whole backup, and locks its folder.
     *
     * @throws FolderInUseException if another process uses the folder
     * @throws BackupException if there is no complete and undamaged backup; the message names the file and the offset
     */
    public static Promotion open(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            throw new BackupException(folder, "not a folder (expected: the folder of 'muster backup follow')");
        }
        BackupFolder.requireBackup(folder);
        FollowedSite site = FollowedSite.lock(folder);
        try {
            return new Promotion(folder, site, BackupFolder.read(folder));
        } catch (IOException | RuntimeException e) {
            site.close();
            throw e;
        }
    }

    /** Returns the summary of the backup. The size in it is 0, because the backup file does not exist yet. */
    public BackupSummary backup() {
        return backup;
    }

    /** Returns the backup's last contact to its cluster; empty if an older release, which records none, has written the backup. */
    public Optional<SiteContact> contact() throws IOException {
        return site.contact();
    }

    /** Returns the time of an earlier promotion as text. */
    public Optional<String> earlier() throws IOException {
        return site.promoted();
    }

    /**
     * Writes and verifies the backup file. The folder is marked as promoted first, so that the followed backup is never continued once
     * the file exists. After a failure, a mark that this call has set is removed.
     */
    public BackupSummary writeTo(Path file, Instant now) throws IOException {
        if (file.toAbsolutePath().normalize().startsWith(folder.toAbsolutePath().normalize())) {
            throw new IOException(file + ": this is in the folder of the backup (expected: a file elsewhere)");
        }
        boolean first = site.promoted().isEmpty();
        if (first) {
            site.markPromoted(now);
        }
        try {
            return BackupFile.write(snapshot, file);
        } catch (IOException | RuntimeException e) {
            if (first) {
                site.unmarkPromoted();
            }
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        site.close();
    }
}
