// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.rights;

import dev.muster.files.DurableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;

/**
 * Accesses files whose path a unit's user may control. A keeper that runs as root opens only regular files, and for writing follows
 * a user's symbolic link only into a directory of that user. Other keepers use the path as it is. Immutable.
 */
public final class UntrustedFiles {
    /** The files as the keeper sees them. */
    public static final UntrustedFiles HOST = new UntrustedFiles(ResolvedPath.HOST_ROOT);

    private final Path root;

    private UntrustedFiles(Path root) {
        this.root = root;
    }

    /** The files as a process sees them, which may have its own mounts and root directory. */
    public static UntrustedFiles seenBy(long pid) {
        return new UntrustedFiles(Path.of("/proc", Long.toString(pid), "root"));
    }

    /**
     * Opens a regular file for positional reads. The unit's user may have redirected the path to any file that the keeper can read, so
     * the content must not be passed to the unit.
     */
    public FileChannel open(Path file) throws IOException {
        if (!UserIds.keeperIsRoot()) {
            if (!Files.isRegularFile(onHost(file))) {
                throw new FileSystemException(file.toString(), null, "not a regular file");
            }
            return FileChannel.open(onHost(file));
        }
        ResolvedPath resolved = new ResolvedPath(root, file);
        try (PinnedDirectory directory = PinnedDirectory.open(root, resolved.directory())) {
            return directory.read(resolved.name());
        }
    }

    /** Reads up to {@code maxBytes} from the start of a file; see {@link #open}. */
    public byte[] read(Path file, int maxBytes) throws IOException {
        return readAndClose(open(file), maxBytes);
    }

    /**
     * Reads up to {@code maxBytes} from the start of a file whose content will be passed to a unit. Fails if the path has a symbolic link
     * that a user other than root can change, unless the file is in a directory of that same user.
     */
    public static byte[] readForUnit(Path file, int maxBytes) throws IOException {
        ResolvedPath target = ResolvedPath.of(file);
        try (PinnedDirectory directory = PinnedDirectory.open(HOST.root, target.directory())) {
            if (!target.hasOnlyLinksOf(directory.entry().owner())) {
                throw new IOException("a link that another user can change leads to " + target.real()
                        + " (expected: a directory of that user); name the real path");
            }
            return readAndClose(directory.read(target.name()), maxBytes);
        }
    }

    /**
     * Reads the start of a file, if root owns the file and its directory, nobody else can write them, and no symbolic link of
     * another user has led there. Otherwise returns empty. A higher directory may belong to anyone, such as a checkout in a home
     * directory.
     */
    public static Optional<byte[]> readRootOnly(Path file, int maxBytes) throws IOException {
        ResolvedPath target = ResolvedPath.of(file);
        try (PinnedDirectory directory = PinnedDirectory.open(HOST.root, target.directory())) {
            return target.hasOnlyLinksOf(UserIds.ROOT) && directory.isRootOnly(target.name())
                    ? Optional.of(readAndClose(directory.read(target.name()), maxBytes))
                    : Optional.empty();
        }
    }

    private static byte[] readAndClose(FileChannel channel, int maxBytes) throws IOException {
        try (channel) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(maxBytes, channel.size()));
            while (bytes.hasRemaining() && channel.read(bytes, bytes.position()) > 0) {
                // One read may return only a part of the file.
            }
            return Arrays.copyOf(bytes.array(), bytes.position());
        }
    }

    /** Replaces a file of the host atomically. If the file is a link that must not be followed, replaces the link. */
    public static void replace(Path file, byte[] content) throws IOException {
        if (!UserIds.keeperIsRoot()) {
            DurableFile.replace(file, content);
            return;
        }
        ResolvedPath target = ResolvedPath.of(file);
        if (target.controlByOthers().isEmpty()) {
            DurableFile.replace(file, content);
            return;
        }
        try (PinnedDirectory directory = PinnedDirectory.open(HOST.root, target.directory())) {
            if (target.hasOnlyLinksOf(directory.entry().owner())) {
                directory.replace(target.name(), content);
                return;
            }
        }
        HOST.change(file, (directory, name) -> directory.replace(name, content));
    }

    /**
     * Creates an empty file on behalf of a user. That user may have mounted any directory at this path, so a keeper that runs as root
     * requires a directory that belongs to the user or is writable by its group or by all.
     */
    public void createFor(int user, Path file) throws IOException {
        if (!UserIds.keeperIsRoot()) {
            Files.createFile(onHost(file));
            return;
        }
        change(file, (directory, name) -> {
            ResolvedPath.Entry entry = directory.entry();
            if (user != UserIds.ROOT && entry.owner() != user && !entry.isShared()) {
                throw new IOException(file + " (expected: in a directory that user " + user + " can write)");
            }
            directory.create(name).close();
        });
    }

    /** Deletes a file or a link, if it exists. */
    public void delete(Path file) throws IOException {
        if (!UserIds.keeperIsRoot()) {
            Files.deleteIfExists(onHost(file));
        } else if (Files.exists(onHost(file), LinkOption.NOFOLLOW_LINKS)) {
            change(file, PinnedDirectory::delete);
        }
    }

    private interface Change {
        void apply(PinnedDirectory directory, Path name) throws IOException;
    }

    private void change(Path file, Change change) throws IOException {
        ResolvedPath parent = new ResolvedPath(root, file.resolveSibling("."));
        try (PinnedDirectory directory = PinnedDirectory.open(root, parent.real())) {
            if (!parent.hasOnlyLinksOf(directory.entry().owner())) {
                throw new IOException(file + ": a link that another user can change leads to " + parent.real()
                        + " (expected: a directory of that user); name the real path");
            }
            change.apply(directory, Objects.requireNonNull(file.getFileName()));
        }
    }

    private Path onHost(Path file) {
        return Path.of(root.toString(), file.toAbsolutePath().toString());
    }
}
