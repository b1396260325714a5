// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.server.storage.StorageException.Kind;
import dev.muster.support.Child;
import dev.muster.support.Jvm;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DataFolderTest {
    @TempDir
    Path root;

    private DataFolder open(String node, String cluster) {
        return DataFolder.open(root, node, cluster, new Random(42));
    }

    @Test
    void identityIsMadeOnceAndKept() {
        Identity first;
        try (DataFolder folder = open("n1", "c")) {
            first = folder.identity();
            assertThat(first.phase()).isEqualTo(Identity.Phase.FORMATTED);
            folder.recordFounding("cluster-id", List.of("n1 a b c", "n2 d e f"), 5);
        }
        try (DataFolder folder = DataFolder.open(root, "n1", "c", new Random(43))) {
            assertThat(folder.identity().storageId()).isEqualTo(first.storageId());
            assertThat(folder.identity().clusterId()).isEqualTo("cluster-id");
            assertThat(folder.identity().phase()).isEqualTo(Identity.Phase.MEMBER);
            assertThat(folder.identity().founders()).containsExactly("n1 a b c", "n2 d e f");
            assertThat(folder.identity().foundingLevel()).isEqualTo(5);
        }
    }

    @Test
    void emptiedFolderGetsAnotherStorageId() throws IOException {
        String first;
        try (DataFolder folder = open("n1", "c")) {
            first = folder.identity().storageId();
        }
        Files.delete(root.resolve("identity"));
        try (DataFolder folder = DataFolder.open(root, "n1", "c", new Random(43))) {
            assertThat(folder.identity().storageId()).isNotEqualTo(first);
        }
    }

    @Test
    void folderInUseIsRefused() {
        try (DataFolder folder = open("n1", "c")) {
            assertThat(folder.cleanlyClosed()).isFalse();
            assertRefused(Kind.IN_USE, "is used by another running node", "n1", "c");
        }
    }

    /** POSIX releases the lock of a process when the process closes any channel to the file. */
    @Test
    void refusalInTheSameProcessDoesNotLetOtherProcessesIn() throws Exception {
        try (DataFolder folder = open("n1", "c")) {
            assertThat(folder.identity().node()).isEqualTo("n1");
            assertRefused(Kind.IN_USE, "is used by another running node", "n1", "c");
            assertThat(isFreeForAnotherProcess(root.resolve("lock"))).isFalse();
        }
        assertThat(isFreeForAnotherProcess(root.resolve("lock"))).isTrue();
    }

    private static boolean isFreeForAnotherProcess(Path lock) throws Exception {
        String classes = Jvm.classPathOf(LockAttempt.class);
        Child.Result other = Child.of(Jvm.JAVA, "-cp", classes, LockAttempt.class.getName(), lock.toString())
                .run();
        assertThat(other.code()).as(other.text()).isIn(LockAttempt.FREE, LockAttempt.HELD);
        return other.code() == LockAttempt.FREE;
    }

    /** The program of another process: tries to lock a file and reports the result as its exit code. */
    static final class LockAttempt {
        private static final int FREE = 10;
        private static final int HELD = 11;

        private LockAttempt() {}

        public static void main(String[] arguments) throws IOException {
            try (FileChannel file = FileChannel.open(Path.of(arguments[0]), StandardOpenOption.WRITE)) {
                System.exit(file.tryLock() == null ? HELD : FREE);
            }
        }
    }

    @Test
    void filesOfOthersAreNeitherDeletedNorMixedWithOurs() throws IOException {
        Path foreign = Files.createDirectories(root.resolve("tmp")).resolve("report.txt");
        Files.writeString(foreign, "of somebody else");

        assertRefused(Kind.FOREIGN, "tmp contains files, but " + root + " is not the data folder of a node", "n1", "c");
        assertRefused(Kind.FOREIGN, "give each node its own folder", "n1", "c");
        assertThat(foreign).hasContent("of somebody else");
    }

    @Test
    void folderOfAnotherMemberIsRefused() {
        try (DataFolder folder = open("n1", "c")) {
            folder.updateIdentity("cluster-id", Identity.Phase.MEMBER);
        }
        assertRefused(Kind.FOREIGN, "belongs to node n1 of cluster c, not to node n2 of cluster c", "n2", "c");
        assertRefused(Kind.FOREIGN, "belongs to node n1 of cluster c, not to node n1 of cluster d", "n1", "d");
    }

    @Test
    void nameThatNoClusterHasAcceptedIsCorrectedByTheConfiguration() throws IOException {
        String storageId;
        try (DataFolder folder = open("n33", "muster1")) {
            storageId = folder.identity().storageId();
            Files.writeString(folder.backupFile(), "a backup to begin with");
        }
        try (DataFolder folder = DataFolder.open(root, "n3", "muster", new Random(43))) {
            assertThat(folder.identity().node()).isEqualTo("n3");
            assertThat(folder.identity().clusterName()).isEqualTo("muster");
            assertThat(folder.identity().storageId()).isNotEqualTo(storageId);
            assertThat(folder.backupFile()).exists();
            folder.updateIdentity("cluster-id", Identity.Phase.JOINING);
            Files.createDirectories(folder.raftFolder());
        }
        try (DataFolder folder = DataFolder.open(root, "n4", "muster", new Random(44))) {
            assertThat(folder.identity().phase()).isEqualTo(Identity.Phase.FORMATTED);
            assertThat(folder.quarantineReport()).contains("cluster muster has not admitted it as node n3");
            assertThat(folder.raftFolder()).doesNotExist();
        }
    }

    @Test
    void damagedIdentityIsRefusedAndNeverMadeAnew() throws IOException {
        open("n1", "c").close();
        Path file = root.resolve("identity");
        Files.writeString(file, Files.readString(file).replace("n1", "n9"));
        assertRefused(Kind.UNUSABLE, "identity is damaged", "n1", "c");
    }

    @Test
    void logWithoutIdentityIsRefused() throws IOException {
        open("n1", "c").close();
        Files.delete(root.resolve("identity"));
        Files.createDirectories(root.resolve("raft"));
        assertRefused(Kind.UNUSABLE, "is missing although there is a log", "n1", "c");
    }

    @Test
    void cleanMarkIsSeenOnceByTheNextStart() throws IOException {
        try (DataFolder folder = open("n1", "c")) {
            folder.markCleanShutdown();
        }
        try (DataFolder folder = open("n1", "c")) {
            assertThat(folder.cleanlyClosed()).isTrue();
        }
        try (DataFolder folder = open("n1", "c")) {
            assertThat(folder.cleanlyClosed()).isFalse();
        }
    }

    private void assertRefused(Kind kind, String message, String node, String cluster) {
        assertThatThrownBy(() -> open(node, cluster).close())
                .isInstanceOfSatisfying(
                        StorageException.class, e -> assertThat(e.kind()).isEqualTo(kind))
                .hasMessageContaining(message);
    }
}
