// SPDX-License-Identifier: Apache-2.0
package dev.muster.files;

import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;

/**
 * One run of {@link DurableFile#deleteFolder}. Each step is relative to an open directory, so a user who changes the
 * tree meanwhile cannot redirect it. For one thread.
 */
final class TreeDeletion {
    private static final Path SELF = Path.of(".");

    /** The maximum number of open levels, each of which needs file descriptors. A deeper directory is moved to the top. */
    private static final int MAX_DEPTH = 32;

    private final SecureDirectoryStream<Path> top;
    private final Set<Path> movedToTop = new HashSet<>();

    private TreeDeletion(SecureDirectoryStream<Path> top) {
        this.top = top;
    }

    static void delete(Path tree) throws IOException {
        MountPoints.requireNoneIn(tree);
        try {
            Files.deleteIfExists(tree);
        } catch (DirectoryNotEmptyException hasContent) {
            try {
                deleteContent(tree);
            } catch (IOException | DirectoryIteratorException e) {
                // The exceptions of an open directory name only the last part of a path.
                throw new IOException(tree + " cannot be deleted completely: " + e, e);
            }
            Files.delete(tree);
        }
    }

    private static void deleteContent(Path tree) throws IOException {
        BasicFileAttributes expected = Files.readAttributes(tree, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(tree.resolve(SELF))) {
            if (entries instanceof SecureDirectoryStream<Path> directory) {
                requireSame(expected, directory, tree);
                new TreeDeletion(directory).run();
            } else {
                // A system without openat(2), such as Windows. Keeper and hosts.sh run as root only on Linux.
                for (Path entry : entries) {
                    delete(entry);
                }
            }
        }
    }

    private void run() throws IOException {
        deleteEntries(top, 0);
        while (!movedToTop.isEmpty()) {
            for (Path name : List.copyOf(movedToTop)) {
                movedToTop.remove(name);
                deleteEntry(top, name, 0);
            }
        }
    }

    private void deleteEntries(SecureDirectoryStream<Path> directory, int depth) throws IOException {
        for (Path entry : directory) {
            Path name = Objects.requireNonNull(entry.getFileName());
            // The listing of the top may or may not include the directories that have been moved there.
            if (depth > 0 || !movedToTop.contains(name)) {
                deleteEntry(directory, name, depth);
            }
        }
    }

    private void deleteEntry(SecureDirectoryStream<Path> parent, Path name, int depth) throws IOException {
        BasicFileAttributes found = attributes(parent, name);
        if (!found.isDirectory()) {
            parent.deleteFile(name);
        } else if (depth == MAX_DEPTH) {
            Path newName = Path.of(UUID.randomUUID().toString());
            parent.move(name, top, newName);
            movedToTop.add(newName);
        } else {
            // Appending "/." has the effect of O_DIRECTORY, so a FIFO that has replaced the directory cannot block the
            // call.
            try (SecureDirectoryStream<Path> child = parent.newDirectoryStream(name.resolve(SELF))) {
                requireSame(found, child, name);
                requireSameMount(child, name);
                deleteEntries(child, depth + 1);
            }
            parent.deleteDirectory(name);
        }
    }

    private static void requireSame(BasicFileAttributes expected, SecureDirectoryStream<Path> opened, Path name)
            throws IOException {
        if (!Objects.equals(expected.fileKey(), attributes(opened, SELF).fileKey())) {
            throw new FileSystemException(name.toString(), null, "was replaced during its deletion");
        }
    }

    /**
     * Detects a mount that has got into the tree since the table of mounts was read. A bind mount can have the device
     * of the tree, so this tries to rename ".". Linux always refuses that, and reports EXDEV only between two mounts.
     */
    private void requireSameMount(SecureDirectoryStream<Path> directory, Path name) throws IOException {
        try {
            directory.move(SELF, top, SELF);
        } catch (AtomicMoveNotSupportedException otherMount) {
            throw MountPoints.refusal(name.toString());
        } catch (FileSystemException sameMount) {
            // This is the normal case.
        }
    }

    private static BasicFileAttributes attributes(SecureDirectoryStream<Path> directory, Path name) throws IOException {
        return directory
                .getFileAttributeView(name, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                .readAttributes();
    }
}
