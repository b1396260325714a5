// SPDX-License-Identifier: Apache-2.0
package dev.muster.backup;

import dev.muster.files.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The regular backups in a folder. Each is a file whose name contains the time when it was started. Other files in the
 * folder are never read, changed or deleted. One process at a time may use a folder. Not thread-safe.
 */
public final class BackupArchive {
    private static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern(
                    "'muster-'uuuu-MM-dd'T'HHmmss'Z.backup'", Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT)
            .withZone(ZoneOffset.UTC);
    /** The file of a backup whose process was killed while it wrote the backup; see {@link BackupDraft}. */
    private static final Pattern DRAFT = Pattern.compile("\\.muster-[-0-9]{10}T[0-9]{6}Z\\.backup\\.new");

    private static final String TRIAL = ".muster-trial-restore";

    private final Path folder;

    public BackupArchive(Path folder) {
        this.folder = folder;
    }

    /**
     * A regular backup.
     *
     * @param file the file
     * @param time when the backup was started, in seconds
     */
    public record Entry(Path file, Instant time) {}

    /**
     * A regular backup without damage.
     *
     * @param entry the backup
     * @param summary what it contains
     */
    public record Whole(Entry entry, BackupSummary summary) {}

    /** Returns the entry for a backup that is started now. Its file does not exist yet. */
    public Entry next(Instant now) {
        String name = NAME.format(now);
        return new Entry(folder.resolve(name), NAME.parse(name, Instant::from));
    }

    /** Returns all backups, the oldest first. Does not read them. */
    public List<Entry> entries() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().flatMap(file -> entry(file).stream()).toList();
        }
    }

    /**
     * Returns the newest backup without damage that was started until now. A clock that was wrong for a while can have
     * given a backup a later time, which says nothing about its age.
     */
    public Optional<Whole> newestWhole(Instant now) throws IOException {
        List<Entry> newestFirst = new ArrayList<>(entries());
        Collections.reverse(newestFirst);
        for (Entry entry : newestFirst) {
            if (!entry.time().isAfter(now)) {
                try {
                    return Optional.of(new Whole(entry, BackupFile.verify(entry.file())));
                } catch (IOException damaged) {
                    // An older backup may be whole. The method problems() reports this one.
                }
            }
        }
        return Optional.empty();
    }

    /** Reads all backups. Returns why backups cannot be used; empty if all are whole. */
    public List<IOException> problems() throws IOException {
        List<IOException> problems = new ArrayList<>();
        for (Entry entry : entries()) {
            try {
                BackupFile.verify(entry.file());
            } catch (IOException e) {
                problems.add(e);
            }
        }
        return problems;
    }

    /**
     * Restores the backup into a temporary folder and compares the result with the backup.
     *
     * @throws BackupException if the backup is damaged, or the result differs
     */
    public void tryRestore(Whole backup) throws IOException {
        Path trial = folder.resolve(TRIAL);
        DurableFile.deleteFolder(trial);
        AutoDeleted temporary = () -> DurableFile.deleteFolder(trial);
        try (temporary) {
            BackupSummary expected = backup.summary();
            BackupSummary restored = Restore.into(trial, backup.entry().file());
            if (restored.revision() != expected.revision() || restored.stateHash() != expected.stateHash()) {
                throw new BackupException(
                        backup.entry().file(),
                        "a trial restore gave revision %d with state hash %016x (expected: revision %d with %016x); the memory of this host may be damaged"
                                .formatted(
                                        restored.revision(),
                                        restored.stateHash(),
                                        expected.revision(),
                                        expected.stateHash()));
            }
        }
    }

    /**
     * Keeps this number of backups: the newest one and those right before it. Backups with a later time come from a clock
     * that was or is wrong, so their age is unknown. They stay, and do not count. Deletes nothing if the newest one is gone.
     */
    public void keep(int count, Entry newest) throws IOException {
        List<Entry> all = entries();
        for (Entry old : all.subList(0, Math.max(0, all.indexOf(newest) + 1 - count))) {
            DurableFile.delete(old.file());
        }
    }

    /** Deletes what a killed process has left in the folder: incomplete backups, and the folder of a trial restore. */
    public void deleteLeftovers() throws IOException {
        DurableFile.deleteFolder(folder.resolve(TRIAL));
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.filter(BackupArchive::isDraft).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }

    private interface AutoDeleted extends AutoCloseable {
        @Override
        void close() throws IOException;
    }

    private static boolean isDraft(Path file) {
        return DRAFT.matcher(String.valueOf(file.getFileName())).matches();
    }

    private static Optional<Entry> entry(Path file) {
        try {
            return Optional.of(new Entry(file, NAME.parse(String.valueOf(file.getFileName()), Instant::from)));
        } catch (DateTimeParseException foreign) {
            return Optional.empty();
        }
    }
}
