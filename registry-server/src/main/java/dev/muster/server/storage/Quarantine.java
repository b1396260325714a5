// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.storage;

import dev.muster.files.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Moves the content of a data folder away when the node must not use it any more.
 *
 * <p>The folder {@code quarantine} is the mark: as soon as it exists, the content is unusable for good. All content is
 * moved into it. Then the folder is renamed to {@code quarantined}, which removes the mark and completes the operation.
 * If the process or the machine fails before that, the next start completes the operation. The data folder itself is
 * not moved, because it may be the mount point of a disk.
 *
 * <p>Not thread-safe, except for {@link #mark}.
 */
final class Quarantine {
    /**
     * Everything that a node stores, in the order of the moves. The identity is moved first: without it, the rest is
     * not accepted as a data folder.
     */
    static final List<String> CONTENT = List.of(
            "identity",
            "clean",
            "durable-mark",
            "members",
            "votes",
            "probe",
            "restore",
            "raft",
            "snapshots",
            "events",
            "tmp");

    private static final String REASON_FILE = "why";

    private final Path root;
    private final Path quarantine;
    private final Path destination;

    Quarantine(Path root) {
        this.root = root;
        this.quarantine = root.resolve("quarantine");
        this.destination = root.resolve("quarantined");
    }

    /**
     * Marks the content durably as unusable; {@code reason} is shown to the operator. Thread-safe, also while the node
     * uses the folder.
     */
    void mark(String reason) throws IOException {
        Files.createDirectories(quarantine);
        DurableFile.syncFolder(root);
        DurableFile.replace(quarantine.resolve(REASON_FILE), reason.getBytes(StandardCharsets.UTF_8));
    }

    /** Whether the content has to be moved away. */
    boolean isMarked() {
        return Files.isDirectory(quarantine);
    }

    /** The folder that contains the content afterwards. */
    Path destination() {
        return destination;
    }

    /**
     * Moves the content to {@link #destination}, deletes what was there before, and removes the mark. Returns the
     * reason for the mark.
     */
    Optional<String> moveContent() throws IOException {
        for (String name : CONTENT) {
            moveToQuarantine(root.resolve(name));
        }
        for (Path snapshots : DataFolder.replacedSnapshotFolders(root)) {
            moveToQuarantine(snapshots);
        }
        DurableFile.syncFolder(quarantine);
        DurableFile.syncFolder(root);
        DurableFile.deleteFolder(destination);
        DurableFile.move(quarantine, destination);
        Path reason = destination.resolve(REASON_FILE);
        return Files.exists(reason) ? Optional.of(Files.readString(reason)) : Optional.empty();
    }

    private void moveToQuarantine(Path entry) throws IOException {
        if (Files.exists(entry)) {
            Files.move(entry, quarantine.resolve(entry.getFileName()));
        }
    }
}
