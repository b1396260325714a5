// SPDX-License-Identifier: Apache-2.0
package dev.muster.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.UUID;

/**
 * Writes, moves and deletes files durably. After a power failure, a file has its old or its new content, never a
 * mixture. Stateless.
 */
public final class DurableFile {
    /**
     * The number of bytes that {@link #deleteInSteps} truncates at a time. It is small enough for the file system to
     * free them between two fsyncs of other files.
     */
    private static final long STEP_BYTES = 16 << 20;

    /** The attribute of a new file that only its owner can read. */
    public static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    /** The attribute of a new file that only its owner and, unless the umask forbids it, its group can read. */
    public static final FileAttribute<?> OWNER_AND_GROUP =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----"));

    private DurableFile() {}

    /**
     * Replaces the content of the file atomically. A symbolic link is kept, and its target is replaced. Callers must
     * not replace the same file concurrently.
     *
     * @param attributes the attributes of the new file
     * @throws IOException if the file cannot be written, or is a pipe or a device
     */
    public static void replace(Path file, byte[] content, FileAttribute<?>... attributes) throws IOException {
        Path target = regularTarget(file);
        write(new FileDraft(target, attributes), content);
    }

    /** Does the same as {@link #replace} for a file that several processes may replace concurrently. */
    public static void replaceShared(Path file, byte[] content, FileAttribute<?>... attributes) throws IOException {
        Path target = regularTarget(file);
        Path temporary = target.resolveSibling("." + UUID.randomUUID() + ".new");
        write(new FileDraft(target, temporary, attributes), content);
    }

    private static Path regularTarget(Path file) throws IOException {
        Path target = SymbolicLinks.follow(file);
        if (SymbolicLinks.isStream(target)) {
            throw new FileSystemException(file.toString(), null, "a pipe or a device (expected: a regular file)");
        }
        return target;
    }

    private static void write(FileDraft created, byte[] content) throws IOException {
        try (FileDraft draft = created) {
            draft.out().write(content);
            draft.commit();
        }
    }

    /** Renames a file or folder within one file system and fsyncs the target folder. */
    public static void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        syncFolder(parentOf(to));
    }

    /** Deletes the file if it exists and fsyncs the folder. */
    public static void delete(Path file) throws IOException {
        if (Files.deleteIfExists(file)) {
            syncFolder(parentOf(file));
        }
    }

    /**
     * Deletes a large, unused file in steps. While a file system frees a whole file at once, all other fsyncs on the
     * disk wait: 60 ms for 300 MB on ext4.
     */
    public static void deleteInSteps(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            for (long size = channel.size() - STEP_BYTES; size > 0; size -= STEP_BYTES) {
                channel.truncate(size);
                channel.force(false);
            }
        }
        Files.delete(file);
    }

    /**
     * Deletes the folder and its content if it exists. Follows no link in it and enters no mount, even if another user
     * changes it meanwhile, so root can call this if no other user can change the path to the folder.
     *
     * @throws IOException before anything is deleted, if the folder is a mount point or contains one
     */
    public static void deleteFolder(Path folder) throws IOException {
        TreeDeletion.delete(folder);
    }

    /** Fsyncs the file. */
    public static void sync(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }

    /** Fsyncs the folder, so that its created, renamed and deleted entries are durable. */
    public static void syncFolder(Path folder) throws IOException {
        try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    private static Path parentOf(Path file) {
        Path parent = file.toAbsolutePath().getParent();
        if (parent == null) {
            throw new IllegalArgumentException("file: " + file + " (expected: a file in a folder)");
        }
        return parent;
    }
}
