// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.takeover;

import dev.muster.host.rights.UserIds;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A directory whose entries a user has written, and can no longer add, remove or rename, because it and its parents
 * have become root's. So an entry cannot be swapped after a check; only the content of a file can change. This class
 * gives access only to regular files of that user with a single hard link, because a second link could be part of
 * another program's data. Immutable.
 */
final class UntrustedDirectory {
    static final FileAttribute<?> ROOT_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private static final Logger LOG = LoggerFactory.getLogger(UntrustedDirectory.class);

    private final Path path;
    private final int user;

    /** Only root may have access to {@code path}. */
    UntrustedDirectory(Path path, int user) {
        this.path = path;
        this.user = user;
    }

    static int ownerOf(Path path) throws IOException {
        return (Integer) Files.getAttribute(path, "unix:uid", LinkOption.NOFOLLOW_LINKS);
    }

    /**
     * Makes a file or directory accessible to root only. The mode is set after the owner, because until then the former
     * owner could change it again. The new mode also disables any ACL entries.
     */
    static void seize(Path path) throws IOException {
        Files.setAttribute(path, "unix:uid", UserIds.ROOT);
        Files.setAttribute(path, "unix:gid", 0);
        Files.setAttribute(path, "unix:mode", Files.isDirectory(path) ? 0700 : 0600);
    }

    /**
     * Calls {@link #seize} on a subdirectory and returns it; empty if there is none. One that root already owns is
     * accepted: it was seized before a crash, or has no files of the user.
     */
    Optional<UntrustedDirectory> enter(String name) throws IOException {
        Path child = path.resolve(name);
        if (!Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS)
                || (ownerOf(child) != user && ownerOf(child) != UserIds.ROOT)) {
            warnIfPresent(child, "a directory of the default user");
            return Optional.empty();
        }
        seize(child);
        return Optional.of(new UntrustedDirectory(child, user));
    }

    /** The names that match, up to a limit. */
    List<String> names(Predicate<String> filter, int limit) throws IOException {
        try (Stream<Path> entries = Files.list(path)) {
            List<String> names = entries.map(entry -> String.valueOf(entry.getFileName()))
                    .filter(filter)
                    .limit(limit + 1L)
                    .toList();
            if (names.size() > limit) {
                LOG.warn("the takeover uses only {} of the entries of {}", limit, path);
            }
            return names.stream().limit(limit).toList();
        }
    }

    /**
     * The content of a file; empty if it is missing, too large, or not a regular file of the user with a single link.
     */
    Optional<byte[]> read(String name, int maxBytes) throws IOException {
        Path file = path.resolve(name);
        if (!isOffered(file)) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            byte[] bytes = in.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes) {
                warnIfPresent(file, "up to " + maxBytes + " bytes");
                return Optional.empty();
            }
            return Optional.of(bytes);
        }
    }

    FileTime modified(String name) throws IOException {
        return Files.getLastModifiedTime(path.resolve(name), LinkOption.NOFOLLOW_LINKS);
    }

    /**
     * Moves a file into another directory if it is a regular file of the user with a single link, and returns whether
     * it did. Open descriptors stay valid.
     */
    boolean move(String name, Path directory) throws IOException {
        Path file = path.resolve(name);
        if (!isOffered(file)) {
            return false;
        }
        Files.move(file, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        return true;
    }

    /** Deletes the entry if it is a regular file. */
    void unlink(String name) throws IOException {
        if (Files.isRegularFile(path.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
            Files.delete(path.resolve(name));
        }
    }

    private boolean isOffered(Path file) throws IOException {
        boolean isOffered = Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                && ownerOf(file) == user
                && Files.getAttribute(file, "unix:nlink", LinkOption.NOFOLLOW_LINKS)
                        .equals(1);
        if (!isOffered) {
            warnIfPresent(file, "a regular file of the default user, without a hard link");
        }
        return isOffered;
    }

    private static void warnIfPresent(Path entry, String expected) {
        if (Files.exists(entry, LinkOption.NOFOLLOW_LINKS)) {
            LOG.warn("the takeover ignores {} (expected: {})", entry, expected);
        }
    }
}
