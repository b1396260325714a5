// SPDX-License-Identifier: Apache-2.0
package dev.muster.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.backup.BackupArchive.Entry;
import dev.muster.backup.BackupArchive.Whole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BackupArchiveTest {
    private static final Instant NOW = Instant.parse("2026-12-22T14:42:07.9Z");

    @TempDir
    private Path folder;

    private BackupArchive archive = new BackupArchive(Path.of(""));
    private byte[] encoded = {};

    @BeforeEach
    void open() throws IOException {
        archive = new BackupArchive(folder);
        encoded = TestRegistry.withSampleData().encoded();
    }

    @Test
    void theNameContainsTheTimeInUtc() throws IOException {
        Entry next = archive.next(NOW);

        assertThat(next)
                .isEqualTo(new Entry(
                        folder.resolve("muster-2026-12-22T144207Z.backup"), Instant.parse("2026-12-22T14:42:07Z")));
        Files.write(next.file(), encoded);
        assertThat(archive.entries()).containsExactly(next);
    }

    @Test
    void theOldestAreDeletedAndForeignFilesStay() throws IOException {
        for (String name : List.of(
                "muster-2026-12-20.backup",
                "muster-2026-02-30T000000Z.backup",
                "muster-2026-12-20T000000Z.backup.copy",
                "before-upgrade.backup")) {
            Files.write(folder.resolve(name), encoded);
        }
        save("2025-12-31T10:00:00Z");
        Entry second = save("2026-01-01T09:00:00Z");
        Entry third = save("2026-01-01T10:00:00Z");

        archive.keep(5, third);
        archive.keep(1, archive.next(NOW));
        assertThat(archive.entries()).hasSize(3);
        archive.keep(2, third);

        assertThat(archive.entries()).containsExactly(second, third);
        assertThat(folder).isDirectoryContaining("glob:**/before-upgrade.backup");
        assertThat(files()).hasSize(6);
    }

    @Test
    void theNewestWholeBackupIsNeitherDamagedNorOfTheFuture() throws IOException {
        Entry whole = save("2026-12-20T00:00:00Z");
        Entry damaged = save("2026-12-21T00:00:00Z");
        Files.write(damaged.file(), new byte[] {1, 2, 3});
        save("2031-01-01T00:00:00Z");

        assertThat(archive.newestWhole(NOW)).map(Whole::entry).contains(whole);
        assertThat(archive.problems())
                .singleElement()
                .satisfies(problem ->
                        assertThat(problem).hasMessageStartingWith(damaged.file() + ": not a complete backup"));
    }

    @Test
    void aTrialRestoreLeavesNothing() throws IOException {
        Entry entry = save("2026-12-20T00:00:00Z");
        Whole whole = archive.newestWhole(NOW).orElseThrow();

        archive.tryRestore(whole);
        assertThat(files()).containsExactly(entry.file());

        TestRegistry changed = TestRegistry.withSampleData();
        changed.apply(dev.muster.internal.v1.Command.newBuilder().setRegister(TestRegistry.registration("web", "c")));
        Files.write(entry.file(), changed.encoded());
        assertThatThrownBy(() -> archive.tryRestore(whole))
                .isInstanceOf(BackupException.class)
                .hasMessageContainingAll("revision 7", "expected: revision 6");
        assertThat(files()).containsExactly(entry.file());
    }

    @Test
    void leftoversOfAKilledProcessAreDeleted() throws IOException {
        Files.createDirectories(folder.resolve(".muster-trial-restore"));
        Files.write(folder.resolve(".muster-trial-restore/restore"), encoded);
        Files.write(folder.resolve(".muster-2026-12-20T000000Z.backup.new"), encoded);
        Path foreign = Files.write(folder.resolve(".other.new"), encoded);

        archive.deleteLeftovers();

        assertThat(files()).containsExactly(foreign);
    }

    private Entry save(String time) throws IOException {
        Entry entry = archive.next(Instant.parse(time));
        Files.write(entry.file(), encoded);
        return entry;
    }

    private List<Path> files() throws IOException {
        try (var files = Files.list(folder)) {
            return files.toList();
        }
    }
}
