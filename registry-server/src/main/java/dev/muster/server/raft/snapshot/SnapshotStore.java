// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.snapshot;

import dev.muster.core.RegistryState;
import dev.muster.core.snapshot.NewerSnapshotException;
import dev.muster.core.snapshot.SnapshotCodec;
import dev.muster.core.snapshot.SnapshotSize;
import dev.muster.files.DurableFile;
import dev.muster.server.replica.StateAtLogPosition;
import dev.muster.server.storage.DataFolder;
import dev.muster.server.storage.StorageException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshots on the disk of this node. Thread-safe. The methods that Ratis calls frequently only read memory.
 *
 * <p>This node writes snapshots itself, and installs snapshots of the leader, which replace the whole folder. Between
 * {@link #beginInstall} and {@link #endInstall} no written snapshot is published, so that neither overwrites the other.
 *
 * <p>To install a snapshot, Ratis 3.3.1 renames the old folder, moves the new one into place and deletes the old one.
 * If the node is killed in between, the renamed folder remains, and its snapshots are still used.
 */
public final class SnapshotStore implements StateMachineStorage {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotStore.class);
    private static final Pattern NAME = Pattern.compile("snapshot\\.(\\d+)_(\\d+)");
    private static final int MAX_SNAPSHOTS = 2;

    private final DataFolder data;
    private final Path folder;
    private final Path tmp;
    private volatile @Nullable SingleFileSnapshotInfo latest;
    private volatile boolean installing;

    public SnapshotStore(DataFolder data) {
        this.data = data;
        this.folder = data.snapshotFolder();
        this.tmp = data.tmpFolder();
    }

    /** Handles an unreadable snapshot. */
    public interface DamageHandler {
        void onDamaged(Path file, IOException cause) throws IOException;
    }

    /**
     * Fsyncs the existing snapshots, because the process that wrote them may have been killed before its fsync, and
     * reads the newest readable one. Renames damaged snapshots. Refuses a snapshot of a newer release.
     */
    public synchronized @Nullable StateAtLogPosition load() throws IOException {
        latest = null;
        syncAll();
        StateAtLogPosition newest = newest((file, cause) -> {
            LOG.error("snapshot {} is damaged and was renamed: {}", file, cause.toString());
            Files.move(file, file.resolveSibling(file.getFileName() + ".damaged"));
        });
        if (newest != null) {
            TermIndex position = lastEntryOf(newest);
            latest = info(moveIntoPlace(name(position)), position);
            LOG.info("loaded the snapshot of index {}", position.getIndex());
        }
        return newest;
    }

    /** Returns about how much heap the newest snapshot needs; 0 if there is none, or if it is damaged, which {@link #load} reports. */
    public long estimateNewest() throws IOException {
        for (Path file : newestFirst().stream().limit(1).toList()) {
            try (InputStream in = Files.newInputStream(file)) {
                return SnapshotSize.estimate(in);
            } catch (IOException damaged) {
                LOG.debug("the size of {} is unknown: {}", file, damaged.toString());
            }
        }
        return 0;
    }

    /**
     * Returns the file of the newest snapshot, after moving it back from a renamed folder if necessary. Deletes the
     * renamed folders: everything else in them is older.
     */
    private Path moveIntoPlace(String name) throws IOException {
        Path file = folder.resolve(name);
        for (Path replaced : data.replacedSnapshotFolders()) {
            if (!Files.exists(file) && Files.exists(replaced.resolve(name))) {
                DurableFile.move(replaced.resolve(name), file);
            }
        }
        for (Path replaced : data.replacedSnapshotFolders()) {
            DurableFile.deleteFolder(replaced);
        }
        return file;
    }

    /**
     * Reads the newest readable snapshot like {@link #load}, but changes neither the disk nor this object. The caller
     * handles damaged snapshots.
     */
    @Nullable
    public StateAtLogPosition newest(DamageHandler damageHandler) throws IOException {
        for (Path file : newestFirst()) {
            try {
                return read(file);
            } catch (NewerSnapshotException e) {
                throw new StorageException(StorageException.Kind.NEWER, file + ": " + e.getMessage(), e);
            } catch (IOException e) {
                damageHandler.onDamaged(file, e);
            }
        }
        return null;
    }

    /** Reads a snapshot file and verifies its position and hashes. */
    static StateAtLogPosition read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in, positionOf(file), RegistryState.empty());
        }
    }

    /**
     * Reads a snapshot and verifies its position and hashes. The snapshot is expected to contain the state
     * {@code known}: to save memory, {@link SnapshotCodec} reuses the equal objects of that state instead of creating
     * them again.
     */
    static StateAtLogPosition read(InputStream in, TermIndex position, RegistryState known) throws IOException {
        SnapshotCodec.Snapshot snapshot = SnapshotCodec.read(in, known);
        if (snapshot.header().getTerm() != position.getTerm()
                || snapshot.header().getIndex() != position.getIndex()) {
            throw new IOException("its header contains " + snapshot.header().getTerm() + "_"
                    + snapshot.header().getIndex());
        }
        return new StateAtLogPosition(snapshot.state(), position.getTerm(), position.getIndex());
    }

    /** The file to which a snapshot of this position is written before it is published. */
    Path draft(TermIndex position) {
        return tmp.resolve(name(position));
    }

    /**
     * Publishes a durable and verified draft as the newest snapshot. Returns false and deletes the draft if an
     * installed snapshot is at least as new, or if an installation is running.
     */
    synchronized boolean publish(Path draft, TermIndex position) throws IOException {
        SingleFileSnapshotInfo newest = latest;
        if (installing || (newest != null && newest.getIndex() >= position.getIndex())) {
            Files.deleteIfExists(draft);
            return false;
        }
        Path file = folder.resolve(name(position));
        DurableFile.move(draft, file);
        latest = info(file, position);
        for (Path old : newestFirst().stream().skip(MAX_SNAPSHOTS).toList()) {
            // An appender that is still sending the file to a follower fails and starts again with a newer snapshot.
            Path moved = tmp.resolve(old.getFileName());
            DurableFile.move(old, moved);
            DurableFile.deleteInSteps(moved);
            // Ratis stores a checksum file for an installed snapshot.
            DurableFile.delete(old.resolveSibling(old.getFileName() + ".md5"));
        }
        return true;
    }

    /**
     * Starts an installation, which deletes the older snapshots. The received snapshot therefore has to be durable now.
     */
    public synchronized void beginInstall() throws IOException {
        installing = true;
        syncReceived();
    }

    /**
     * Whether a snapshot is being installed and is not yet known to be in place, durable and readable. Does not block.
     */
    public boolean isInstalling() {
        return installing;
    }

    /** Fsyncs the received files of a snapshot. */
    void syncReceived() throws IOException {
        for (Path received : receivedFolders()) {
            try (var files = Files.newDirectoryStream(received)) {
                for (Path file : files) {
                    DurableFile.sync(file);
                }
            }
            DurableFile.syncFolder(received);
        }
    }

    /** Deletes the received files of interrupted transfers. */
    void deleteReceived() throws IOException {
        for (Path received : receivedFolders()) {
            DurableFile.deleteFolder(received);
        }
    }

    /**
     * Lists the directories of received snapshots. Ratis stores each of them in a directory, whereas drafts are files.
     */
    private List<Path> receivedFolders() throws IOException {
        try (var entries = Files.list(tmp)) {
            return entries.filter(Files::isDirectory).toList();
        }
    }

    /** Ends an installation and reads the installed snapshot. */
    public synchronized StateAtLogPosition endInstall() throws IOException {
        StateAtLogPosition applied = load();
        if (applied == null) {
            throw new StorageException(
                    StorageException.Kind.UNUSABLE,
                    "no readable snapshot in " + folder + " after the installation of a snapshot");
        }
        installing = false;
        return applied;
    }

    /** The log index of the newest snapshot; 0 if there is none. */
    public long latestIndex() {
        SingleFileSnapshotInfo newest = latest;
        return newest == null ? 0 : newest.getIndex();
    }

    /** The log index of the oldest snapshot; 0 if there is none. */
    synchronized long oldestIndex() throws IOException {
        List<Path> files = newestFirst();
        return files.isEmpty() ? 0 : positionOf(files.get(files.size() - 1)).getIndex();
    }

    /** The size of the newest snapshot in bytes; 0 if there is none. */
    public long latestBytes() {
        SingleFileSnapshotInfo newest = latest;
        return newest == null ? 0 : newest.getFile().getFileSize();
    }

    private void syncAll() throws IOException {
        for (Path file : newestFirst()) {
            DurableFile.sync(file);
        }
        if (Files.isDirectory(folder)) {
            DurableFile.syncFolder(folder);
            DurableFile.syncFolder(folder.resolveSibling("."));
        }
    }

    private List<Path> newestFirst() throws IOException {
        List<Path> folders = new ArrayList<>(data.replacedSnapshotFolders());
        if (Files.isDirectory(folder)) {
            folders.add(folder);
        }
        List<Path> files = new ArrayList<>();
        for (Path each : folders) {
            try (var entries = Files.list(each)) {
                entries.filter(file ->
                                NAME.matcher(String.valueOf(file.getFileName())).matches())
                        .forEach(files::add);
            }
        }
        files.sort(Comparator.comparing(SnapshotStore::positionOf).reversed());
        return files;
    }

    static String name(TermIndex position) {
        return "snapshot." + position.getTerm() + "_" + position.getIndex();
    }

    private static TermIndex positionOf(Path file) {
        Matcher matcher = NAME.matcher(String.valueOf(file.getFileName()));
        if (!matcher.matches()) {
            throw new IllegalArgumentException("snapshot file: " + file + " (expected: snapshot.TERM_INDEX)");
        }
        return TermIndex.valueOf(Long.parseLong(matcher.group(1)), Long.parseLong(matcher.group(2)));
    }

    private static SingleFileSnapshotInfo info(Path file, TermIndex position) {
        return new SingleFileSnapshotInfo(new FileInfo(file.toAbsolutePath(), null), position);
    }

    @Override
    public void init(RaftStorage raftStorage) {}

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return latest;
    }

    @Override
    public void format() {}

    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) {}

    @Override
    public File getSnapshotDir() {
        return folder.toAbsolutePath().toFile();
    }

    @Override
    public File getTmpDir() {
        return tmp.toAbsolutePath().toFile();
    }

    /** The position of the last log entry that the state contains. */
    public static TermIndex lastEntryOf(StateAtLogPosition located) {
        return TermIndex.valueOf(located.term(), located.index());
    }
}
