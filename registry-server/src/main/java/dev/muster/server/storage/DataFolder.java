// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.storage;

import dev.muster.files.DurableFile;
import dev.muster.reserved.FeatureLevels;
import dev.muster.server.storage.StorageException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The data folder of a node: everything that the node needs after a restart. It is locked for this process while it is
 * open.
 *
 * <pre>
 * lock          the file lock, held while the node runs
 * identity      node name, storage id and cluster, see {@link Identity}
 * durable-mark  up to where the log is known to be committed and fsynced, see {@link DurableMark}
 * members       a copy of the Ratis file with the members, with a checksum
 * votes         a copy of the Ratis file with the term and the vote, with a checksum
 * clean         exists only after a clean shutdown
 * restarts      exists while the leader waits for absent clients after a restart, and counts such waits in a row
 * raft/         the log, the votes and the members, written by Ratis
 * snapshots/    snapshots of the state; the installation of a snapshot replaces the whole folder
 * snapshots.tmpTIME/  the previous snapshots during an installation; remains if the node was killed at that moment
 * events/       the event log; other nodes have copies of it
 * restore       a backup from which the node founds a new cluster; deleted when it has become a snapshot
 * waiting       exists only while the folder has never had data of a cluster, see {@link #markWaiting}
 * replaced      exists if a standby site has replaced the cluster, and says how that is known
 * probe         the last write of {@link DiskProbe}
 * operator-token  the token for the operator of this host, see {@link OperatorToken}
 * tmp/          snapshots that are being written or received
 * quarantine/   exists if the node must not use the content of this folder any more, see {@link Quarantine}
 * quarantined/  the content that was moved away for that reason, kept for the operator
 * </pre>
 *
 * Not thread-safe, except for {@link #identity}, {@link #quarantine} and {@link #markReplaced}:
 * confined to the thread that starts and stops the node.
 */
public final class DataFolder implements AutoCloseable {
    private static final String BACKUP = "restore";
    private static final String REPLACED = "replaced";
    private static final String WAITING = "waiting";
    private static final int BUFFER_BYTES = 1 << 16;

    private final Path root;
    private final FolderLock lock;
    private final boolean cleanlyClosed;
    private final String backupFingerprint;
    private final String quarantineReport;
    private volatile Identity identity;

    private DataFolder(
            Path root,
            FolderLock lock,
            Identity identity,
            boolean cleanlyClosed,
            String backupFingerprint,
            String quarantineReport) {
        this.root = root;
        this.lock = lock;
        this.identity = identity;
        this.cleanlyClosed = cleanlyClosed;
        this.backupFingerprint = backupFingerprint;
        this.quarantineReport = quarantineReport;
    }

    /**
     * Opens the folder and formats it if it is empty. If {@link #quarantine} has marked the folder, its content is
     * moved away first.
     *
     * @throws StorageException if the folder is in use, belongs to another node or cluster, or is damaged
     */
    public static DataFolder open(Path root, String node, String clusterName, RandomGenerator random) {
        try {
            if (!Files.isDirectory(root)) {
                Files.createDirectories(root);
                restrictToOwner(root);
            }
            FolderLock lock = FolderLock.take(root);
            try {
                quarantineIfNotAdmitted(root, node, clusterName);
                String quarantineReport = moveQuarantinedContent(root, node, clusterName);
                Identity identity = readOrFormat(root, node, clusterName, random);
                checkOwner(root, identity, node, clusterName);
                boolean clean = Files.exists(root.resolve("clean"));
                DurableFile.delete(root.resolve("clean"));
                emptyFolder(root.resolve("tmp"));
                Files.createDirectories(root.resolve("snapshots"));
                if (!isUnused(root, identity)) {
                    // Removes an outdated file "waiting". It remains if an operator has copied data into the folder, or
                    // if a release that does not know the file has used the folder.
                    DurableFile.delete(root.resolve(WAITING));
                }
                return new DataFolder(
                        root, lock, identity, clean, backupFingerprint(root.resolve(BACKUP)), quarantineReport);
            } catch (IOException | RuntimeException e) {
                lock.close();
                throw e;
            }
        } catch (IOException e) {
            throw new StorageException(
                    Kind.IO,
                    "data folder " + root + " cannot be read and written: " + e + "; check its owner and disk",
                    e);
        }
    }

    /**
     * Opens the folder of a former or current member for reading, whatever its node name is. Changes nothing except the
     * lock file.
     *
     * @throws StorageException if the folder does not belong to a member, is in use, or is damaged
     */
    public static DataFolder openReadOnly(Path root) {
        Path file = root.resolve("identity");
        try {
            Identity identity = Files.exists(file) ? Identity.decode(Files.readAllBytes(file)) : null;
            if (identity == null || identity.phase() != Identity.Phase.MEMBER) {
                throw new StorageException(
                        Kind.UNUSABLE, root + " is not the data folder of a node that was a member of a cluster");
            }
            return new DataFolder(root, FolderLock.take(root), identity, Files.exists(root.resolve("clean")), "", "");
        } catch (IOException e) {
            throw new StorageException(
                    Kind.IO,
                    root + " cannot be read and locked: " + e + "; copy it to a folder where this is possible",
                    e);
        }
    }

    /**
     * Marks the folder for quarantine if a cluster has sent data to it, but has not admitted the node, and the
     * configuration has another node or cluster name now. The node with the new name cannot use this data.
     */
    private static void quarantineIfNotAdmitted(Path root, String node, String clusterName) throws IOException {
        Path file = root.resolve("identity");
        Identity identity = Files.exists(file) ? Identity.decode(Files.readAllBytes(file)) : null;
        if (identity != null && identity.phase() == Identity.Phase.JOINING && !identity.matches(node, clusterName)) {
            new Quarantine(root)
                    .mark("cluster " + identity.clusterName() + " has not admitted it as node " + identity.node());
        }
    }

    /**
     * Moves the content of the folder away if it is marked for quarantine. Returns a report for the event log, empty if
     * the folder was not marked.
     */
    private static String moveQuarantinedContent(Path root, String node, String clusterName) throws IOException {
        Quarantine quarantine = new Quarantine(root);
        if (!quarantine.isMarked()) {
            return "";
        }
        Path file = root.resolve("identity");
        if (Files.exists(file)) {
            checkOwner(root, readIdentity(file, root), node, clusterName);
        }
        Optional<String> reason = quarantine.moveContent();
        return "moved the data to " + quarantine.destination() + " and starts with an empty data folder"
                + reason.map(text -> ": " + text).orElse("");
    }

    private static Identity readOrFormat(Path root, String node, String clusterName, RandomGenerator random)
            throws IOException {
        Path file = root.resolve("identity");
        if (Files.exists(file)) {
            Identity identity = readIdentity(file, root);
            if (identity.phase() != Identity.Phase.FORMATTED || identity.matches(node, clusterName)) {
                return identity;
            }
            // No cluster has admitted the node under the stored name, so a corrected configuration is sufficient.
        } else if (Files.exists(root.resolve("raft"))) {
            throw new StorageException(
                    Kind.UNUSABLE,
                    file + " is missing although there is a log; if the rest of the cluster is healthy, empty " + root
                            + " and start the node again: it rejoins and catches up");
        }
        refuseForeignFiles(root);
        Identity identity = Identity.formatted(node, String.format("%016x", random.nextLong()), clusterName);
        DurableFile.replace(file, identity.encode());
        return identity;
    }

    /**
     * Refuses a folder with files in {@code tmp}, which each start empties. If the operator has configured a home
     * folder or {@code /} by mistake, these files belong to somebody else.
     */
    private static void refuseForeignFiles(Path root) throws IOException {
        Path tmp = root.resolve("tmp");
        if (!Files.exists(tmp)) {
            return;
        }
        try (var entries = Files.list(tmp)) {
            if (entries.findAny().isPresent()) {
                throw new StorageException(
                        Kind.FOREIGN,
                        tmp + " contains files, but " + root
                                + " is not the data folder of a node; give each node its own folder");
            }
        }
    }

    private static Identity readIdentity(Path file, Path root) throws IOException {
        Identity identity = Identity.decode(Files.readAllBytes(file));
        if (identity == null) {
            throw new StorageException(
                    Kind.UNUSABLE,
                    file + " is damaged; if the rest of the cluster is healthy, empty " + root
                            + " and start the node again: it rejoins and catches up");
        }
        return identity;
    }

    private static void checkOwner(Path root, Identity identity, String node, String clusterName) {
        if (identity.phase() == Identity.Phase.MEMBER && !identity.matches(node, clusterName)) {
            throw new StorageException(
                    Kind.FOREIGN,
                    "data folder " + root + " belongs to node " + identity.node() + " of cluster "
                            + identity.clusterName() + ", not to node " + node + " of cluster " + clusterName
                            + "; give this node its own folder");
        }
    }

    /** Whether the folder has never had data of a cluster. */
    private static boolean isUnused(Path root, Identity identity) throws IOException {
        try (var snapshots = Files.list(root.resolve("snapshots"))) {
            return identity.phase() == Identity.Phase.FORMATTED
                    && snapshots.findAny().isEmpty()
                    && replacedSnapshotFolders(root).isEmpty()
                    && Stream.of("raft", "events", BACKUP, "quarantine", "quarantined")
                            .allMatch(name -> Files.notExists(root.resolve(name)));
        }
    }

    private static void restrictToOwner(Path folder) throws IOException {
        if (folder.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
        }
    }

    private static void emptyFolder(Path folder) throws IOException {
        Files.createDirectories(folder);
        try (var entries = Files.list(folder)) {
            for (Path entry : entries.toList()) {
                DurableFile.deleteFolder(entry);
            }
        }
    }

    public Identity identity() {
        return identity;
    }

    /** Instructions for the operator of a node that cannot continue with the data in this folder. */
    public String rejoinInstructions() {
        return "if the rest of the cluster is healthy, 'muster members rejoin " + identity.node() + " --data " + root
                + "' renames the folder; then start the node: it rejoins under a new storage id and catches up";
    }

    /** Instructions for the operator of a node that is no longer a member. */
    public String readmissionInstructions() {
        return "to admit it again, empty " + root + " and start it; if 'muster members ls' does not show "
                + identity.node() + ", run 'muster members add " + identity.node() + "', too";
    }

    /** Instructions for the operator of a node whose cluster continues at the standby site. */
    public String successionInstructions() {
        return "this node never serves again with the data in " + root + "; 'muster recover FILE --data " + root
                + "' makes a backup of what this site wrote last; to use this host again, empty the folder and name the"
                + " members of the other cluster in `peers`";
    }

    /**
     * Creates the file {@code waiting} if the folder has never had data of a cluster. The file tells scripts and {@code muster
     * backup restore} that emptying the folder loses nothing. Founding or joining a cluster removes it.
     */
    public void markWaiting() {
        Path file = root.resolve(WAITING);
        try {
            if (isUnused(root, identity)) {
                DurableFile.replace(file, new byte[0]);
            }
        } catch (IOException e) {
            throw new StorageException(Kind.IO, "cannot write " + file + ": " + e, e);
        }
    }

    /** Stores durably that a standby site has replaced the cluster, and how that is known. Thread-safe. */
    public void markReplaced(String finding) {
        Path file = root.resolve(REPLACED);
        try {
            DurableFile.replace(file, (finding + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new StorageException(Kind.IO, "cannot write " + file + ": " + e, e);
        }
    }

    /**
     * Returns what {@link #markReplaced} has stored. The existence of the file marks the cluster as replaced, even if
     * the file is empty.
     */
    public Optional<String> replacedMark() {
        Path file = root.resolve(REPLACED);
        try {
            String finding = new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip();
            return Optional.of(finding.isEmpty() ? "the standby site has taken over, as " + file + " says" : finding);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw new StorageException(Kind.IO, "cannot read " + file + ": " + e, e);
        }
    }

    /**
     * Marks the content of the folder durably as unusable: the next {@link #open} moves the content away and formats
     * the folder again. {@code reason} is shown to the operator. Thread-safe.
     */
    public void quarantine(String reason) {
        try {
            new Quarantine(root).mark(reason);
        } catch (IOException e) {
            throw new StorageException(Kind.IO, "cannot mark " + root + " as unusable: " + e, e);
        }
    }

    /** Reports for the event log which content {@link #open} moved away, and why; empty if there was none. */
    public String quarantineReport() {
        return quarantineReport;
    }

    /** Whether the last process that used the folder shut down cleanly. */
    public boolean cleanlyClosed() {
        return cleanlyClosed;
    }

    /**
     * Stores durably, in one write, that the node founds this cluster, with whom and at which feature level. Must be called before the node
     * votes for the first time.
     */
    public void recordFounding(String clusterId, List<String> founders, int featureLevel) {
        storeIdentity(clusterId, Identity.Phase.MEMBER, founders, featureLevel);
    }

    /** Stores durably how far the node has come in joining a cluster. Must be called before the node votes for the first time. */
    public void updateIdentity(String clusterId, Identity.Phase phase) {
        storeIdentity(clusterId, phase, List.of(), 0);
    }

    private void storeIdentity(String clusterId, Identity.Phase phase, List<String> founders, int foundingLevel) {
        try {
            // Deleted first, so that the waiting mark never exists together with data of a cluster.
            DurableFile.delete(root.resolve(WAITING));
        } catch (IOException e) {
            throw new StorageException(Kind.IO, "cannot delete " + root.resolve(WAITING) + ": " + e, e);
        }
        identity = new Identity(
                identity.node(),
                identity.storageId(),
                identity.clusterName(),
                clusterId,
                phase,
                founders,
                foundingLevel);
        try {
            DurableFile.replace(root.resolve("identity"), identity.encode());
        } catch (IOException e) {
            throw new StorageException(Kind.IO, "cannot write " + root.resolve("identity") + ": " + e, e);
        }
    }

    /** The folder in which Ratis stores the log, the votes and the members. */
    public Path raftFolder() {
        return root.resolve("raft");
    }

    public Path snapshotFolder() {
        return root.resolve("snapshots");
    }

    /** The folders with snapshots that the installation of a newer snapshot was replacing when the node was killed. */
    public List<Path> replacedSnapshotFolders() throws IOException {
        return replacedSnapshotFolders(root);
    }

    static List<Path> replacedSnapshotFolders(Path root) throws IOException {
        try (var entries = Files.list(root)) {
            return entries.filter(entry -> String.valueOf(entry.getFileName()).startsWith("snapshots.tmp"))
                    .toList();
        }
    }

    public Path eventFolder() {
        return root.resolve("events");
    }

    /** The backup from which a new cluster is founded. An operator puts it here before the first start. */
    public Path backupFile() {
        return root.resolve(BACKUP);
    }

    /**
     * The fingerprint of the backup that existed when the folder was opened. Empty if there was no backup. Equal files have
     * equal fingerprints in releases with the same floor, to which a restore raises the state.
     */
    public String backupFingerprint() {
        return backupFingerprint;
    }

    private static String backupFingerprint(Path file) throws IOException {
        if (!Files.exists(file)) {
            return "";
        }
        CRC32C crc = new CRC32C();
        try (InputStream in = Files.newInputStream(file)) {
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                crc.update(buffer, 0, read);
            }
        }
        return Files.size(file) + "-" + Long.toHexString(crc.getValue()) + "-" + FeatureLevels.FLOOR;
    }

    /** The folder for snapshots that are being written or received. */
    public Path tmpFolder() {
        return root.resolve("tmp");
    }

    /** The file for the token of the local operator, see {@link OperatorToken}. */
    public Path operatorTokenFile() {
        return root.resolve("operator-token");
    }

    /** The file of the {@link DiskProbe}. */
    public Path probeFile() {
        return root.resolve("probe");
    }

    /** The file of the {@link DurableMark}. */
    public Path durableMarkFile() {
        return root.resolve("durable-mark");
    }

    /** The checksummed copy of the Ratis file with the members. */
    public Path membersCopyFile() {
        return root.resolve("members");
    }

    /** The checksummed copy of the Ratis file with the term and the vote. */
    public Path voteCopyFile() {
        return root.resolve("votes");
    }

    /** The file that counts the unfinished waits for absent clients. */
    public Path restartsFile() {
        return root.resolve("restarts");
    }

    /** Records durably that the process shuts down cleanly. */
    public void markCleanShutdown() throws IOException {
        DurableFile.replace(root.resolve("clean"), new byte[0]);
    }

    @Override
    public void close() {
        try {
            lock.close();
        } catch (IOException e) {
            throw new StorageException(Kind.IO, "cannot unlock " + root + ": " + e, e);
        }
    }
}
