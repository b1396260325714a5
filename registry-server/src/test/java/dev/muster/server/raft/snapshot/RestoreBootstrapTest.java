// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.apply.Registry;
import dev.muster.core.snapshot.SnapshotCodec;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Genesis;
import dev.muster.internal.v1.Stamp;
import dev.muster.internal.v1.TermStarted;
import dev.muster.reserved.FeatureLevels;
import dev.muster.server.raft.config.RaftGroupConfig;
import dev.muster.server.replica.StateAtLogPosition;
import dev.muster.server.storage.DataFolder;
import dev.muster.server.storage.StorageException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RestoreBootstrapTest {
    @TempDir
    Path root;

    private final RegistryState backedUp = Registry.apply(
                    RegistryState.empty(),
                    Command.newBuilder()
                            .setStamp(
                                    Stamp.newBuilder().setTerm(9).setNode("n1").setTimeMillis(1))
                            .setTermStarted(TermStarted.newBuilder()
                                    .setNode("n1")
                                    .setGenesis(Genesis.newBuilder()
                                            .setClusterId("old")
                                            .setEpochId(7)
                                            .setEpochOrdinal(1)
                                            .setFeatureLevel(Limits.FEATURE_LEVEL)
                                            .setSettings(Limits.defaultSettings())))
                            .build())
            .state();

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
    void aBackupBecomesTheFirstSnapshotOfTheNewLog() throws IOException {
        write(backedUp, folder.backupFile());

        RestoreBootstrap.installBackup(folder);
        RestoreBootstrap.installBackup(folder);

        StateAtLogPosition first = new SnapshotStore(folder).load();
        assertThat(first).isNotNull();
        assertThat(SnapshotStore.lastEntryOf(first)).isEqualTo(RestoreBootstrap.POSITION);
        assertThat(first.state().contentHash()).isEqualTo(backedUp.contentHash());
        assertThat(folder.backupFile()).doesNotExist();
    }

    @Test
    void anOldBackupIsRaisedBeforeItsEpochBegins() throws IOException {
        write(backedUp.toBuilder().featureLevel(3).build(), folder.backupFile());

        RestoreBootstrap.installBackup(folder);

        assertThat(new SnapshotStore(folder).load().state().featureLevel()).isEqualTo(FeatureLevels.FLOOR);
    }

    @Test
    void aBackupBesideALogIsRefused() throws IOException {
        write(backedUp, folder.backupFile());
        Files.createDirectories(folder.raftFolder());

        assertThatThrownBy(() -> RestoreBootstrap.installBackup(folder))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("contains both a log and a backup for a new cluster");

        assertThat(new SnapshotStore(folder).load()).isNull();
    }

    @Test
    void aDamagedBackupIsRefusedByName() throws IOException {
        write(backedUp, folder.backupFile());
        byte[] bytes = Files.readAllBytes(folder.backupFile());
        bytes[bytes.length / 2] ^= 1;
        Files.write(folder.backupFile(), bytes);

        assertThatThrownBy(() -> RestoreBootstrap.installBackup(folder))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(folder.backupFile().toString())
                .hasMessageContaining("offset");

        assertThat(new SnapshotStore(folder).load()).isNull();
    }

    private static void write(RegistryState state, Path file) throws IOException {
        try (OutputStream out = Files.newOutputStream(file)) {
            SnapshotCodec.write(state, new SnapshotCodec.Position(RaftGroupConfig.GROUP, 9, 41), out);
        }
    }
}
