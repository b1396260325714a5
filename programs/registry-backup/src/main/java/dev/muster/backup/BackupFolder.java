// SPDX-License-Identifier: Apache-2.0
package dev.muster.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.muster.core.RegistryState;
import dev.muster.core.apply.Registry;
import dev.muster.core.log.EntryCodec;
import dev.muster.core.log.MalformedEntryException;
import dev.muster.core.snapshot.SnapshotCodec.Snapshot;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.SnapshotHeader;
import dev.muster.v1.FollowBackupResponse;
import dev.muster.v1.FollowedEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A backup that follows its cluster continuously, in a folder. The file {@code base-N} is a complete backup, and
 * {@code log-N} contains every log entry since.
 *
 * <p>To read the backup, this class applies the log entries to the base. After each entry it compares the hash chain
 * with that of the cluster, which detects missing, repeated and changed entries. Not thread-safe.
 */
public final class BackupFolder implements AutoCloseable {
    private static final String BASE = "base-";
    private static final String LOG = "log-";

    private final Path folder;
    private long generation;
    private byte[] token = {};
    private long revision;
    private @Nullable BackupDraft draft;
    private @Nullable FollowLog log;

    private BackupFolder(Path folder) {
        this.folder = folder;
    }

    /**
     * Opens the folder to continue the backup, or creates a new one.
     *
     * @throws BackupException if the existing backup is damaged; the message names the file and the offset
     */
    public static BackupFolder open(Path folder) throws IOException {
        Files.createDirectories(folder);
        BackupFolder opened = new BackupFolder(folder);
        opened.generation = newest(folder);
        if (opened.generation > 0) {
            Replay replay = replay(folder, opened.generation);
            opened.token = replay.token;
            opened.revision = replay.state.revision();
            if (replay.token.length > 0) {
                opened.log = FollowLog.append(opened.file(LOG, opened.generation), replay.length);
            }
        }
        return opened;
    }

    /** The token with which the server continues the backup; empty for a new one. */
    public byte[] resumeToken() {
        return token.clone();
    }

    /** The newest revision that is durably stored; 0 for none. */
    public long revision() {
        return revision;
    }

    /** Appends the next frame from the server. The frame is durable when this method returns. */
    public void append(byte[] encodedFrame) throws IOException {
        FollowBackupResponse frame = parse(encodedFrame);
        if (frame.getBaseBegins()) {
            discardDraft();
            draft = BackupFile.create(file(BASE, generation + 1));
        }
        BackupDraft currentDraft = draft;
        if (currentDraft != null) {
            frame.getChunk().writeTo(currentDraft.out());
        }
        if (frame.getBaseEnds() && currentDraft != null) {
            startLog(frame, currentDraft);
        } else if (frame.getEntriesCount() > 0 && log != null) {
            requireIntact(frame);
            log.append(frame);
            revision = frame.getEntries(frame.getEntriesCount() - 1).getRevision();
            token = frame.getResumeToken().toByteArray();
        }
    }

    /** Rejects a frame with a damaged entry, which would make the whole backup unreadable if it were stored. */
    private void requireIntact(FollowBackupResponse frame) throws IOException {
        for (FollowedEntry entry : frame.getEntriesList()) {
            if (!EntryCodec.isIntact(entry.getData().asReadOnlyByteBuffer())) {
                throw new IOException("log entry " + entry.getIndex() + " has arrived with a wrong checksum; " + folder
                        + " is intact up to revision " + revision + "; repeat the command to continue");
            }
        }
    }

    /** Reads the whole backup, and verifies all checksums and the hash chain. */
    public static BackupSummary verify(Path folder) throws IOException {
        Snapshot snapshot = read(folder);
        long bytes = 0;
        try (var files = Files.list(folder)) {
            // Count only files: the subfolder "site", which FollowedSite keeps, is not part of the backup.
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                bytes += Files.size(file);
            }
        }
        return BackupSummary.of(snapshot.header(), snapshot.state(), bytes);
    }

    /** Reads the newest state of the backup and its log position. */
    static Snapshot read(Path folder) throws IOException {
        Replay replay = replay(folder, requireBackup(folder));
        SnapshotHeader header =
                replay.base.header().toBuilder().setIndex(replay.index).build();
        return new Snapshot(header, replay.state);
    }

    /** Returns the number of the newest complete backup in the folder. */
    static long requireBackup(Path folder) throws IOException {
        long newest = newest(folder);
        if (newest == 0) {
            throw new BackupException(folder, "no backup in this folder");
        }
        return newest;
    }

    @Override
    public void close() throws IOException {
        discardDraft();
        if (log != null) {
            log.close();
        }
    }

    /** Starts a new log after a complete base, and deletes the previous base and log. */
    private void startLog(FollowBackupResponse end, BackupDraft base) throws IOException {
        BackupSummary summary = base.commit();
        discardDraft();
        if (log != null) {
            log.close();
        }
        generation++;
        log = FollowLog.create(file(LOG, generation));
        log.append(end.toBuilder().clearChunk().build());
        revision = summary.revision();
        token = end.getResumeToken().toByteArray();
        for (long old = generation - 1; old > 0 && Files.exists(file(BASE, old)); old--) {
            Files.deleteIfExists(file(LOG, old));
            Files.delete(file(BASE, old));
        }
    }

    private void discardDraft() throws IOException {
        if (draft != null) {
            draft.close();
            draft = null;
        }
    }

    private Path file(String kind, long number) {
        return folder.resolve(kind + number);
    }

    private static FollowBackupResponse parse(byte[] encodedFrame) {
        try {
            return FollowBackupResponse.parseFrom(encodedFrame);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(
                    "not a frame of a backup (expected: the unchanged bytes of the server)", e);
        }
    }

    private static long newest(Path folder) throws IOException {
        try (var files = Files.list(folder)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.matches(BASE + "[0-9]{1,18}"))
                    .mapToLong(name -> Long.parseLong(name.substring(BASE.length())))
                    .max()
                    .orElse(0);
        }
    }

    private static Replay replay(Path folder, long generation) throws IOException {
        Replay replay = new Replay(BackupFile.read(folder.resolve(BASE + generation)));
        Path log = folder.resolve(LOG + generation);
        if (Files.exists(log)) {
            replay.length = FollowLog.read(log, (frame, offset) -> replay.apply(frame, log, offset));
        }
        return replay;
    }

    /** Applies the log entries to the base. */
    private static final class Replay {
        private final Snapshot base;
        private RegistryState state;
        private long index;
        private long length;
        private byte[] token = {};

        Replay(Snapshot base) {
            this.base = base;
            this.state = base.state();
            this.index = base.header().getIndex();
        }

        void apply(FollowBackupResponse frame, Path log, long offset) throws BackupException {
            for (FollowedEntry entry : frame.getEntriesList()) {
                apply(entry, log, offset);
            }
            token = frame.getResumeToken().toByteArray();
        }

        private void apply(FollowedEntry entry, Path log, long offset) throws BackupException {
            try {
                List<Command> commands = EntryCodec.decode(
                        base.header().getClusterId(),
                        base.header().getGroupId(),
                        entry.getData().asReadOnlyByteBuffer());
                for (Command command : commands) {
                    state = Registry.apply(state, command).state();
                }
            } catch (MalformedEntryException e) {
                throw new BackupException(log, "entry " + entry.getIndex() + " is damaged, at offset " + offset, e);
            }
            if (state.chain() != entry.getChain() || state.revision() != entry.getRevision()) {
                throw new BackupException(
                        log,
                        "entry " + entry.getIndex() + " does not continue the state before it, at offset " + offset
                                + ": earlier changes are missing");
            }
            index = entry.getIndex();
        }
    }
}
