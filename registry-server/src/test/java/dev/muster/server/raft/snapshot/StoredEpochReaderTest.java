// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.EpochPosition;
import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.apply.Registry;
import dev.muster.core.snapshot.SnapshotCodec;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Genesis;
import dev.muster.internal.v1.Stamp;
import dev.muster.internal.v1.TermStarted;
import dev.muster.server.storage.DataFolder;
import dev.muster.server.storage.Identity.Phase;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StoredEpochReaderTest {
    @TempDir
    Path root;

    private DataFolder folder;

    @BeforeEach
    void open() {
        folder = DataFolder.open(root.resolve("n1"), "n1", "test", new Random(1));
    }

    @AfterEach
    void close() {
        folder.close();
    }

    @Test
    void memberWithoutASnapshotIsInTheFirstEpochAndAJoiningNodeDoesNotKnow() {
        folder.updateIdentity("c", Phase.JOINING);
        assertThat(StoredEpochReader.position(folder).map(EpochPosition::ordinal))
                .isEmpty();

        folder.updateIdentity("c", Phase.MEMBER);
        assertThat(StoredEpochReader.position(folder).map(EpochPosition::ordinal))
                .hasValue(1L);
    }

    @Test
    void snapshotOfTheClusterHasItsEpoch() throws IOException {
        folder.updateIdentity("c", Phase.MEMBER);
        write(folder.snapshotFolder().resolve("snapshot.1_1"), "c", 4);
        assertThat(StoredEpochReader.position(folder).map(EpochPosition::ordinal))
                .hasValue(4L);
    }

    @Test
    void restoredClusterIsOneEpochAfterItsBackup() throws IOException {
        folder.updateIdentity("new", Phase.MEMBER);
        write(folder.backupFile(), "old", 4);
        assertThat(StoredEpochReader.position(folder).map(EpochPosition::ordinal))
                .hasValue(5L);

        RestoreBootstrap.installBackup(folder);
        assertThat(folder.backupFile()).doesNotExist();
        assertThat(StoredEpochReader.position(folder).map(EpochPosition::ordinal))
                .hasValue(5L);
    }

    private static void write(Path file, String cluster, long epochOrdinal) throws IOException {
        RegistryState state = Registry.apply(
                        RegistryState.empty(),
                        Command.newBuilder()
                                .setStamp(Stamp.newBuilder()
                                        .setTerm(1)
                                        .setNode("n1")
                                        .setTimeMillis(1))
                                .setTermStarted(TermStarted.newBuilder()
                                        .setNode("n1")
                                        .setGenesis(Genesis.newBuilder()
                                                .setClusterId(cluster)
                                                .setEpochId(7)
                                                .setEpochOrdinal(epochOrdinal)
                                                .setFeatureLevel(Limits.FEATURE_LEVEL)
                                                .setSettings(Limits.defaultSettings())))
                                .build())
                .state();
        try (OutputStream out = Files.newOutputStream(file)) {
            SnapshotCodec.write(state, new SnapshotCodec.Position("registry", 1, 1), out);
        }
    }
}
