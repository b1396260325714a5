// SPDX-License-Identifier: Apache-2.0
package dev.muster.backup;

import dev.muster.files.DurableFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Optional;

/**
 * What a followed (continuous) backup knows of the site that it follows, stored in the subfolder {@code site} of the backup's folder.
 * An open object holds a file lock there, so that only one process at a time continues the backup or promotes it to found a standby
 * site. Other readers of the backup, and older releases, ignore the subfolder. Not thread-safe.
 *
 * <pre>
 * lock      the file lock, held while a process follows or promotes
 * contact   the last {@link SiteContact}
 * promoted  the time at which a standby site was founded from the backup; absent before
 * </pre>
 */
public final class FollowedSite implements AutoCloseable {
    private static final String NAME = "site";

    private final Path folder;
    private final FileChannel lock;

    private FollowedSite(Path folder, FileChannel lock) {
        this.folder = folder;
        this.lock = lock;
    }

    /**
     * Opens the site to follow it. Creates the folders if they are absent.
     *
     * @throws FolderInUseException if another process uses the folder, or if a standby site was founded from it
     */
    public static FollowedSite open(Path backup) throws IOException {
        FollowedSite site = lock(backup);
        try {
            Optional<String> promoted = site.promoted();
            if (promoted.isPresent()) {
                throw new FolderInUseException(backup + ": a standby site was founded from this backup at "
                        + promoted.get() + " (expected: a new folder, to follow the new cluster)");
            }
            return site;
        } catch (IOException e) {
            site.close();
            throw e;
        }
    }

    /** Locks and opens the subfolder {@code site} of a backup, even if a standby site was already founded from that backup. */
    static FollowedSite lock(Path backup) throws IOException {
        Path folder = Files.createDirectories(backup.resolve(NAME));
        FileChannel lock =
                FileChannel.open(folder.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (!isFree(lock)) {
            lock.close();
            throw new FolderInUseException(backup + ": another process uses this folder, 'muster backup follow' or"
                    + " 'muster standby promote' (expected: none; stop it first)");
        }
        return new FollowedSite(folder, lock);
    }

    private static boolean isFree(FileChannel lock) throws IOException {
        try {
            return lock.tryLock() != null;
        } catch (OverlappingFileLockException usedByThisProcess) {
            return false;
        }
    }

    /** Stores the contact durably in place of the last one. */
    public void record(SiteContact contact) throws IOException {
        DurableFile.replace(folder.resolve("contact"), contact.encode());
    }

    /** Returns the last contact; nothing if an older release has written the backup. */
    public Optional<SiteContact> contact() throws IOException {
        Path file = folder.resolve("contact");
        return Files.exists(file) ? SiteContact.decode(Files.readAllBytes(file)) : Optional.empty();
    }

    /**
     * Returns the time of the promotion as text; empty if there was none. If the file exists, the backup must not be
     * continued, whatever the file contains.
     */
    Optional<String> promoted() throws IOException {
        Path file = folder.resolve("promoted");
        return Files.exists(file)
                ? Optional.of(new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip())
                : Optional.empty();
    }

    /** Records durably that the backup must not be continued. */
    void markPromoted(Instant now) throws IOException {
        DurableFile.replace(folder.resolve("promoted"), (now + "\n").getBytes(StandardCharsets.UTF_8));
    }

    void unmarkPromoted() throws IOException {
        DurableFile.delete(folder.resolve("promoted"));
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
