// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.diagnostics;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets a heap dump into the folder of a diagnostics bundle, although only the keeper's user can write there.
 *
 * <p>A JVM of another user writes to a private folder within a temporary folder of the keeper, so that user cannot
 * replace any folder of the path. The file is moved out of the user's folder before it is checked and read. Stateless.
 */
final class HeapDumpTransfer {
    private static final Path TEMPORARY = Path.of("/tmp");
    private static final Logger LOG = LoggerFactory.getLogger(HeapDumpTransfer.class);

    /** Space in addition to the used heap. A dump also contains classes and threads, which matters for a small heap. */
    private static final long EXTRA_BYTES = 16 << 20;

    /** Lets the JVM write its heap to a file. */
    @FunctionalInterface
    interface Dump {
        void writeTo(Path file) throws IOException;
    }

    private HeapDumpTransfer() {}

    /** Creates {@code target}, unless the JVM writes no file. */
    static void write(long pid, Path target, long usedHeap, Dump dump) throws IOException {
        Path process = Path.of("/proc", Long.toString(pid));
        if (isRoot(Path.of("/proc/self")) && !isRoot(process)) {
            transfer(Files.getOwner(process), target, usedHeap + EXTRA_BYTES, dump);
        } else {
            dump.writeTo(target.toAbsolutePath());
        }
    }

    static void transfer(UserPrincipal user, Path target, long maxBytes, Dump dump) throws IOException {
        if (Files.getFileStore(TEMPORARY).getUsableSpace() < maxBytes) {
            throw new IOException("the JVM of another user needs " + maxBytes + " free bytes in " + TEMPORARY);
        }
        Path outer = Files.createTempDirectory(TEMPORARY, "muster-heap-");
        Path inner = outer.resolve("jvm");
        try {
            Files.createDirectory(
                    inner, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            Files.setOwner(inner, user);
            Files.setPosixFilePermissions(outer, PosixFilePermissions.fromString("rwx--x--x"));
            Path written = inner.resolve("heap");
            dump.writeTo(written);
            if (Files.exists(written, LinkOption.NOFOLLOW_LINKS)) {
                copy(
                        Files.move(written, outer.resolve("heap"), StandardCopyOption.ATOMIC_MOVE),
                        user,
                        target,
                        maxBytes);
            }
        } finally {
            delete(inner);
            delete(outer);
        }
    }

    private static void copy(Path file, UserPrincipal user, Path target, long maxBytes) throws IOException {
        PosixFileAttributes found = Files.readAttributes(file, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        if (!found.isRegularFile() || !found.owner().equals(user) || found.size() > maxBytes) {
            throw new IOException("the dump is not a regular file of " + user + " with at most " + maxBytes + " bytes");
        }
        Files.createFile(target, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        try (FileChannel from = FileChannel.open(file);
                FileChannel to = FileChannel.open(target, StandardOpenOption.WRITE)) {
            while (to.position() < found.size()) {
                if (from.transferTo(to.position(), found.size() - to.position(), to) == 0) {
                    throw new IOException("the dump was truncated");
                }
            }
        }
    }

    /**
     * Deletes a directory and its direct entries. Does not recurse, because the user could replace a subdirectory with
     * a link meanwhile.
     */
    private static void delete(Path folder) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
            for (Path file : files) {
                Files.deleteIfExists(file);
            }
            Files.delete(folder);
        } catch (IOException e) {
            LOG.warn("cannot delete {}: {}", folder, e.toString());
        }
    }

    private static boolean isRoot(Path process) throws IOException {
        return (Integer) Files.getAttribute(process, "unix:uid") == 0;
    }
}
