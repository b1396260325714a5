// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class QuarantineTest {
    @TempDir
    Path tmp;

    private Path root = Path.of("");

    @Test
    void markedFolderIsSetAsideAndTheNodeBeginsWithAnEmptyOne() throws IOException {
        String before = createMarkedFolder("a");
        Files.createDirectories(root.resolve("lost+found"));
        Files.createDirectories(root.resolve("snapshots.tmp1"));

        try (DataFolder folder = open(2)) {
            assertThat(folder.identity().storageId()).isNotEqualTo(before);
            assertThat(folder.identity().phase()).isEqualTo(Identity.Phase.FORMATTED);
            assertThat(folder.quarantineReport())
                    .contains("state differs")
                    .contains(quarantined().toString());
            assertThat(folder.cleanlyClosed()).isFalse();
            assertThat(folder.snapshotFolder()).isEmptyDirectory();
            assertThat(folder.replacedSnapshotFolders()).isEmpty();
            assertThat(root.resolve("lost+found"))
                    .as("does not belong to the node")
                    .isEmptyDirectory();
        }
        assertThat(quarantined().resolve("identity")).content().contains(before);
        try (DataFolder folder = open(3)) {
            assertThat(folder.quarantineReport()).isEmpty();
        }
    }

    @Test
    void markIsNoHindranceToTheRunningNodeAndMayBeSetTwice() {
        root = tmp.resolve("twice");
        try (DataFolder folder = open(1)) {
            folder.quarantine("first");
            folder.quarantine("second");
            folder.updateIdentity("cluster", Identity.Phase.MEMBER);
        }
        try (DataFolder folder = open(2)) {
            assertThat(folder.quarantineReport()).endsWith(": second");
        }
    }

    @Test
    void moveThatBrokeOffAnywhereIsFinishedByTheNextStart() throws IOException {
        int entries = Quarantine.CONTENT.size();
        Set<Integer> sets = new TreeSet<>();
        for (int done = 0; done <= entries; done++) {
            int inOrder = (1 << done) - 1;
            sets.add(inOrder);
            // The file system may make one move durable earlier or later than the others.
            for (int other = 0; other < entries; other++) {
                sets.add(inOrder ^ 1 << other);
            }
        }
        for (int moved : sets) {
            assertFinished(moved);
        }
    }

    @Test
    @Tag("nightly")
    void anySetOfMovesIsFinishedByTheNextStart() throws IOException {
        for (int moved = 0; moved < 1 << Quarantine.CONTENT.size(); moved++) {
            assertFinished(moved);
        }
    }

    /**
     * Moves the entries whose bit is set, as an earlier process may have done before it failed, and starts the node
     * again.
     */
    private void assertFinished(int moved) throws IOException {
        String before = createMarkedFolder("moved-" + moved);
        if (moved % 3 != 0) {
            put(quarantined().resolve("snapshots").resolve(moved % 3 == 1 ? "older" : "half deleted"));
        }
        for (int i = 0; i < Quarantine.CONTENT.size(); i++) {
            if ((moved >> i & 1) == 1) {
                String name = Quarantine.CONTENT.get(i);
                Files.move(root.resolve(name), root.resolve("quarantine").resolve(name));
            }
        }

        try (DataFolder folder = open(2)) {
            assertThat(folder.identity().storageId()).isNotEqualTo(before);
            assertThat(folder.quarantineReport()).contains("state differs");
            assertThat(folder.raftFolder()).doesNotExist();
            assertThat(folder.eventFolder()).doesNotExist();
            assertThat(folder.durableMarkFile()).doesNotExist();
            assertThat(folder.backupFingerprint()).isEmpty();
        }
        assertThat(root.resolve("quarantine")).doesNotExist();
        assertThat(quarantined())
                .isDirectoryRecursivelyContaining("glob:**/raft/content")
                .isDirectoryRecursivelyContaining("glob:**/snapshots/content")
                .isDirectoryNotContaining("glob:**/older");
        assertThat(quarantined().resolve("snapshots")).isDirectoryNotContaining("glob:**/{older,half deleted}");
        assertThat(quarantined().resolve("identity")).content().contains(before);
    }

    @Test
    void processThatDiedBetweenTheMoveAndTheNewIdentityLeavesAnEmptyFolder() throws IOException {
        createMarkedFolder("a");
        new Quarantine(root).moveContent();

        try (DataFolder folder = open(2)) {
            assertThat(folder.identity().phase()).isEqualTo(Identity.Phase.FORMATTED);
        }
    }

    @Test
    void markWithoutAReasonCounts() throws IOException {
        String before = createMarkedFolder("a");
        Files.delete(root.resolve("quarantine").resolve("why"));

        try (DataFolder folder = open(2)) {
            assertThat(folder.identity().storageId()).isNotEqualTo(before);
            assertThat(folder.quarantineReport()).isNotEmpty();
        }
    }

    @Test
    void halfMovedFolderIsNothingToRecoverFrom() throws IOException {
        createMarkedFolder("a");
        String first = Quarantine.CONTENT.get(0);
        Files.move(root.resolve(first), root.resolve("quarantine").resolve(first));

        assertThatThrownBy(() -> DataFolder.openReadOnly(root).close())
                .isInstanceOfSatisfying(
                        StorageException.class, e -> assertThat(e.kind()).isEqualTo(StorageException.Kind.UNUSABLE));
    }

    @Test
    void folderOfAnotherNodeIsNotSetAside() throws IOException {
        createMarkedFolder("a");

        assertThatThrownBy(() -> DataFolder.open(root, "n2", "c", new Random(2)).close())
                .isInstanceOfSatisfying(
                        StorageException.class, e -> assertThat(e.kind()).isEqualTo(StorageException.Kind.FOREIGN));
        assertThat(root.resolve("identity")).exists();
    }

    private Path quarantined() {
        return root.resolve("quarantined");
    }

    private DataFolder open(int seed) {
        return DataFolder.open(root, "n1", "c", new Random(seed));
    }

    /** Creates a marked folder with everything that a node stores. Returns its storage id. */
    private String createMarkedFolder(String name) throws IOException {
        root = tmp.resolve(name);
        try (DataFolder folder = open(1)) {
            folder.updateIdentity("cluster", Identity.Phase.MEMBER);
            put(folder.raftFolder().resolve("content"));
            put(folder.snapshotFolder().resolve("content"));
            put(folder.eventFolder().resolve("content"));
            put(folder.durableMarkFile());
            put(folder.backupFile());
            put(folder.probeFile());
            put(folder.membersCopyFile());
            put(folder.voteCopyFile());
            folder.markCleanShutdown();
            folder.quarantine("state differs");
            return folder.identity().storageId();
        }
    }

    private static void put(Path file) throws IOException {
        Files.createDirectories(file.resolveSibling("."));
        Files.writeString(file, "content");
    }
}
