// SPDX-License-Identifier: Apache-2.0
package dev.muster.backup;

import dev.muster.files.DurableFile;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The regular backups in a folder. Each is a file whose name contains the time when it was started. Other files in the
 * folder are never read, changed or deleted. Not thread-safe.
 *
 * <p>Each backup belongs to an epoch, whose random id is new after each founding and each restore of a cluster. Backups of one
 * epoch never replace those of another, nor those of another {@link Kind}. For each epoch, one process at a time may use a folder.
 */
public final class BackupArchive {
    /** The name prefix of the folder for the temporary files of one epoch. */
    private static final String WORK = ".muster-work-";

    /**
     * Matches the temporary files that a killed process of release 0.3.0 has left. That release wrote them beside the
     * backups.
     */
    private static final Pattern DRAFT = Pattern.compile("\\.muster-[-0-9]{10}T[0-9]{6}Z\\.backup\\.new");

    private static final String TRIAL = ".muster-trial-restore";

    private final Path folder;

    public BackupArchive(Path folder) {
        this.folder = folder;
    }

    /**
     * Why a backup was saved. The names of both kinds sort by their time, and within a second the scheduled one is the
     * last. Releases up to 0.6.0 treat an {@link #AFTER_CHANGE} backup as an unrelated file, so they neither count nor
     * delete it.
     */
    public enum Kind {
        SCHEDULED(""),
        AFTER_CHANGE(".after-change");

        // Justification: DateTimeFormatter is immutable.
        @SuppressWarnings("ImmutableEnumChecker")
        private final DateTimeFormatter fileName;

        Kind(String suffix) {
            this.fileName = DateTimeFormatter.ofPattern(
                            "'muster-'uuuu-MM-dd'T'HHmmss'Z" + suffix + ".backup'", Locale.ROOT)
                    .withResolverStyle(ResolverStyle.STRICT)
                    .withZone(ZoneOffset.UTC);
        }
    }

    /**
     * A regular backup.
     *
     * @param file the file
     * @param time when the backup was started, in seconds
     * @param kind why the backup was saved
     */
    public record Entry(Path file, Instant time, Kind kind) {}

    /**
     * A regular backup without damage.
     *
     * @param entry the backup
     * @param summary what it contains
     */
    public record Whole(Entry entry, BackupSummary summary) {}

    /**
     * What was found when all backups were read.
     *
     * @param whole the backups without damage, the oldest first
     * @param problems why the others cannot be used; their epoch is unknown
     */
    public record Contents(List<Whole> whole, List<IOException> problems) {
        /** Returns the backups of this epoch, the oldest first. */
        public List<Entry> of(long epochId) {
            return whole.stream()
                    .filter(backup -> backup.summary().epochId() == epochId)
                    .map(Whole::entry)
                    .toList();
        }

        /** Returns a copy that omits this backup, so that {@link BackupArchive#keep} neither counts nor deletes it. */
        public Contents without(Entry entry) {
            return new Contents(
                    whole.stream()
                            .filter(backup -> !backup.entry().equals(entry))
                            .toList(),
                    problems);
        }
    }

    /** Writes a backup. */
    @FunctionalInterface
    public interface Source {
        /** Saves a backup as this file, and returns what it contains. */
        BackupSummary saveAs(Path file) throws IOException;
    }

    /**
     * Adds a backup that is started now. Never replaces a file: if the file name for this second is taken, the backup is named after
     * the latest earlier second that is free.
     *
     * @param epochId the epoch that is expected; the summary of the result has the actual one
     */
    public Whole add(Kind kind, long epochId, Instant now, Source source) throws IOException {
        Path work = Files.createDirectory(work(epochId));
        AutoDeleted temporary = () -> DurableFile.deleteFolder(work);
        try (temporary) {
            Path saved = work.resolve(kind.fileName.format(now));
            BackupSummary summary = source.saveAs(saved);
            Entry entry = entryAt(kind, now);
            while (!publish(saved, entry.file())) {
                entry = entryAt(kind, entry.time().minusSeconds(1));
            }
            DurableFile.syncFolder(folder);
            return new Whole(entry, summary);
        }
    }

    /**
     * Gives the saved file its final name, and returns false if the name is taken. Tries a hard link first: unlike a
     * move, it cannot replace a file that appears at the same moment.
     */
    private static boolean publish(Path saved, Path name) throws IOException {
        try {
            try {
                Files.createLink(name, saved);
            } catch (FileSystemException | UnsupportedOperationException takenOrNoLinks) {
                Files.move(saved, name);
            }
            return true;
        } catch (FileAlreadyExistsException taken) {
            return false;
        }
    }

    /** Returns all backups, the oldest first. Does not read them. */
    public List<Entry> entries() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().flatMap(file -> entry(file).stream()).toList();
        }
    }

    /**
     * Returns the newest undamaged backup of this kind and epoch whose start time is not after {@code now}. Backups with a later time
     * are ignored: they come from a clock that was wrong, so their age is unknown.
     */
    public Optional<Whole> newestWhole(Kind kind, long epochId, Instant now) throws IOException {
        List<Entry> newestFirst = new ArrayList<>(entries());
        Collections.reverse(newestFirst);
        for (Entry entry : newestFirst) {
            if (entry.kind() == kind && !entry.time().isAfter(now)) {
                try {
                    BackupSummary summary = BackupFile.verify(entry.file());
                    if (summary.epochId() == epochId) {
                        return Optional.of(new Whole(entry, summary));
                    }
                } catch (IOException damaged) {
                    // Tries an older backup, which may be intact. The method read() reports the damaged one.
                }
            }
        }
        return Optional.empty();
    }

    /** Reads all backups. */
    public Contents read() throws IOException {
        List<Whole> whole = new ArrayList<>();
        List<IOException> problems = new ArrayList<>();
        for (Entry entry : entries()) {
            try {
                whole.add(new Whole(entry, BackupFile.verify(entry.file())));
            } catch (IOException e) {
                // The process of another epoch may have deleted one of its backups meanwhile.
                if (!Files.notExists(entry.file(), LinkOption.NOFOLLOW_LINKS)) {
                    problems.add(e);
                }
            }
        }
        return new Contents(List.copyOf(whole), List.copyOf(problems));
    }

    /**
     * Restores the backup into a temporary folder and compares the result with the backup.
     *
     * @throws BackupException if the backup is damaged, or the result differs
     */
    public void tryRestore(Whole backup) throws IOException {
        Path trial = work(backup.summary().epochId());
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
     * Deletes old backups of the epoch and kind of {@code newest}, keeping {@code count} of them: {@code newest} and those right
     * before it. Backups with a later time than {@code newest} come from a clock that was or is wrong, so their age is unknown. They
     * are neither deleted nor counted, like backups of another or an unknown epoch. Deletes nothing if the file of {@code newest} is
     * gone.
     */
    public void keep(int count, Whole newest, Contents contents) throws IOException {
        List<Entry> own = new ArrayList<>(contents.of(newest.summary().epochId()));
        own.removeIf(entry -> entry.kind() != newest.entry().kind());
        own.retainAll(new HashSet<>(entries()));
        for (Entry old : own.subList(0, Math.max(0, own.indexOf(newest.entry()) + 1 - count))) {
            DurableFile.delete(old.file());
        }
    }

    /** Deletes what a killed process of this epoch has left in the folder: an incomplete backup, or a trial restore. */
    public void deleteLeftovers(long epochId) throws IOException {
        DurableFile.deleteFolder(work(epochId));
        DurableFile.deleteFolder(folder.resolve(TRIAL));
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.filter(BackupArchive::isDraft).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }

    private Path work(long epochId) {
        return folder.resolve(WORK + Long.toHexString(epochId));
    }

    private Entry entryAt(Kind kind, Instant time) {
        return new Entry(folder.resolve(kind.fileName.format(time)), time.truncatedTo(ChronoUnit.SECONDS), kind);
    }

    private interface AutoDeleted extends AutoCloseable {
        @Override
        void close() throws IOException;
    }

    private static boolean isDraft(Path file) {
        return DRAFT.matcher(String.valueOf(file.getFileName())).matches();
    }

    private static Optional<Entry> entry(Path file) {
        return entry(file, Kind.SCHEDULED).or(() -> entry(file, Kind.AFTER_CHANGE));
    }

    private static Optional<Entry> entry(Path file, Kind kind) {
        try {
            return Optional.of(
                    new Entry(file, kind.fileName.parse(String.valueOf(file.getFileName()), Instant::from), kind));
        } catch (DateTimeParseException foreign) {
            return Optional.empty();
        }
    }
}
