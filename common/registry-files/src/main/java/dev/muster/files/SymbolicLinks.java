// SPDX-License-Identifier: Apache-2.0
package dev.muster.files;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** Resolves symbolic links, and recognizes pipes, devices and standard output. Stateless. */
final class SymbolicLinks {
    /** The maximum number of symbolic links to follow, as on Linux. */
    private static final int MAX_LINKS = 40;

    private static final Path PROCESSES = Path.of("/proc");
    private static final Path OWN_DESCRIPTORS = Path.of("/proc/self/fd");

    private SymbolicLinks() {}

    /**
     * Follows links to a file that need not exist, or to an open file of a process such as {@code /proc/self/fd/1}, whose
     * link cannot be followed by name.
     */
    static Path follow(Path path) throws IOException {
        Path next = inRealFolder(path);
        for (int links = 0; links < MAX_LINKS; links++) {
            if (!Files.isSymbolicLink(next) || next.startsWith(PROCESSES)) {
                return next;
            }
            next = inRealFolder(next.resolveSibling(Files.readSymbolicLink(next)));
        }
        throw new FileSystemException(path.toString(), null, "more than " + MAX_LINKS + " links follow each other");
    }

    /**
     * Returns whether the file is written in place instead of being replaced: a pipe, a device, or an open file of a
     * process.
     */
    static boolean isStream(Path followed) throws IOException {
        return Files.exists(followed)
                && (followed.startsWith(PROCESSES)
                        || Files.readAttributes(followed, BasicFileAttributes.class)
                                .isOther());
    }

    static boolean isStandardOutput(Path followed) throws IOException {
        return followed.startsWith(PROCESSES)
                && followed.equals(OWN_DESCRIPTORS.toRealPath().resolve("1"));
    }

    private static Path inRealFolder(Path path) throws IOException {
        Path absolute = path.toAbsolutePath();
        Path folder = absolute.getParent();
        return folder == null ? absolute : folder.toRealPath().resolve(absolute.getFileName());
    }
}
