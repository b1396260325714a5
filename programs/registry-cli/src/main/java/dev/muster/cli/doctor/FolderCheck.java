// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.doctor;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that the data folder exists, that nobody else can read it, and that its files belong to the user of the node. A command that
 * root runs, such as restoring a backup, can leave files that the node cannot write.
 *
 * @param user the user that runs the node; empty if the node does not run, and the owner of the folder is expected instead
 */
record FolderCheck(Path data, Optional<String> user) implements DoctorCheck {
    private static final String SUBJECT = "data";
    private static final int MAX_FILES = 10_000;
    private static final int DEPTH = 3;
    private static final String ROOT_OF_DISK = "lost+found";
    /** The bits of the mode that Kubernetes sets on a volume: setgid, and all permissions of the group. */
    private static final int SHARED_WITH_GROUP = 0b10_000_111_000;

    @Override
    public List<Finding> run() throws IOException {
        if (!Files.exists(data)) {
            return List.of(Finding.problem(
                    SUBJECT,
                    "the data folder " + data + " does not exist",
                    "start the node, which creates it, or correct `data`"));
        }
        if (!Files.isDirectory(data) || !Files.isReadable(data) || !Files.isExecutable(data)) {
            return List.of(Finding.problem(
                    SUBJECT,
                    "the data folder " + data + " cannot be read",
                    "run this as root or as the user of the node; if it is no folder, correct `data`"));
        }
        Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(data);
        if (isVolume() && !permissions.contains(PosixFilePermission.OTHERS_WRITE)) {
            return List.of();
        }
        if (permissions.contains(PosixFilePermission.OTHERS_READ)
                || permissions.contains(PosixFilePermission.OTHERS_WRITE)
                || permissions.contains(PosixFilePermission.GROUP_WRITE)) {
            return List.of(Finding.problem(
                    SUBJECT,
                    "other users have access to the data folder " + data,
                    "run 'chmod " + (isVolume() ? "o= " : "700 ") + data + "'"));
        }
        String owner = user.isPresent() ? user.get() : owner(data);
        return foreignFile(owner)
                .map(file -> Finding.problem(
                        SUBJECT,
                        file.path() + " belongs to " + file.owner() + ", but the node runs as " + owner,
                        "run 'chown -R " + owner + ": " + data + "' as root"))
                .stream()
                .toList();
    }

    /**
     * Returns whether the directory looks like a Kubernetes volume: owned by root, and used by the node through its group. Mode 700 would
     * lock the node out.
     */
    private boolean isVolume() throws IOException {
        return Files.getAttribute(data, "unix:uid").equals(0)
                && ((int) Files.getAttribute(data, "unix:mode") & SHARED_WITH_GROUP) == SHARED_WITH_GROUP;
    }

    /** Returns the first file that belongs to somebody else. The node may delete files meanwhile. */
    private Optional<Owned> foreignFile(String owner) throws IOException {
        List<Owned> found = new ArrayList<>();
        Files.walkFileTree(data, Set.of(), DEPTH, new SimpleFileVisitor<>() {
            private int visited;

            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
                return folder.endsWith(ROOT_OF_DISK) ? FileVisitResult.SKIP_SUBTREE : visitFile(folder, attributes);
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                try {
                    String actual = owner(file);
                    if (!actual.equals(owner)) {
                        found.add(new Owned(file, actual));
                    }
                } catch (IOException deleted) {
                    return FileVisitResult.CONTINUE;
                }
                return found.isEmpty() && ++visited < MAX_FILES ? FileVisitResult.CONTINUE : FileVisitResult.TERMINATE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException deleted) {
                return FileVisitResult.CONTINUE;
            }
        });
        return found.stream().findFirst();
    }

    private record Owned(Path path, String owner) {}

    private static String owner(Path file) throws IOException {
        return Files.getOwner(file, LinkOption.NOFOLLOW_LINKS).getName();
    }
}
