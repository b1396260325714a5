// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.takeover;

import dev.muster.files.DurableFile;
import dev.muster.host.rights.UserIds;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The file {@code DATA.takeover}, which marks a takeover of the data directory as unfinished. It lies beside the data
 * directory, because the default user could delete a file inside until the directory belongs to root. A lock on the
 * file excludes a second takeover. The marker counts as set only if the file is not empty. Its content is the name of
 * the directory for the old entries, which the default user cannot guess. Not thread-safe.
 */
final class TakeoverMarkerFile implements Closeable {
    private static final int MAX_BYTES = 64;

    private final Path path;
    private final FileChannel file;
    private boolean isLocked;

    TakeoverMarkerFile(Path data) throws IOException {
        path = pathFor(data);
        file = FileChannel.open(
                path,
                Set.of(
                        StandardOpenOption.CREATE,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        LinkOption.NOFOLLOW_LINKS),
                DurableFile.OWNER_ONLY);
        if (UntrustedDirectory.ownerOf(path) != UserIds.ROOT) {
            file.close();
            throw new IOException(path + ": belongs to another user (expected: a file of root, or none); delete it");
        }
    }

    static boolean isSetFor(Path data) throws IOException {
        Path path = pathFor(data);
        return Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)
                && UntrustedDirectory.ownerOf(path) == UserIds.ROOT
                && Files.size(path) > 0;
    }

    /** Whether this channel has got the lock of its file. */
    static boolean tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException inThisProcess) {
            return false;
        }
    }

    boolean tryLock() throws IOException {
        isLocked = tryLock(file);
        return isLocked;
    }

    /** The name that {@link #set} has chosen; empty if no takeover has begun. */
    Optional<String> name() throws IOException {
        String name =
                new String(Channels.newInputStream(file.position(0)).readNBytes(MAX_BYTES), StandardCharsets.US_ASCII);
        if (!name.matches("|takeover-[0-9a-f-]{36}")) {
            throw new IOException(
                    path + " is damaged (expected: the name of a directory takeover-ID); give the data directory"
                            + " back to the default user with chown, and delete this file");
        }
        return Optional.of(name).filter(text -> !text.isEmpty());
    }

    /**
     * Sets the marker durably, which begins a takeover. Returns a new random name for the directory of the old entries.
     */
    String set() throws IOException {
        String name = "takeover-" + UUID.randomUUID();
        ByteBuffer bytes = ByteBuffer.wrap(name.getBytes(StandardCharsets.US_ASCII));
        while (bytes.hasRemaining()) {
            file.write(bytes, bytes.position());
        }
        file.force(true);
        DurableFile.syncFolder(Objects.requireNonNull(path.getParent()));
        return name;
    }

    /**
     * Clears the marker durably, which ends the takeover. Truncates the file, so that a keeper that already has it open
     * sees the change, too.
     */
    void clear() throws IOException {
        file.truncate(0).force(true);
    }

    @Override
    public void close() throws IOException {
        try (file) {
            if (isLocked && file.size() == 0) {
                Files.deleteIfExists(path);
            }
        }
    }

    private static Path pathFor(Path data) {
        return Path.of(data + ".takeover");
    }
}
