// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.preflight;

import dev.muster.files.Checksums;
import dev.muster.files.DurableFile;
import dev.muster.server.task.Fatal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/**
 * Writes the term and the vote of this node in place of Ratis, in the format of Ratis. Thread-safe.
 *
 * <p>Ratis 3.3.1 renames its vote file without an fsync of the folder, and goes on after a failed write (RATIS-2645). Its
 * election writes the file under another lock than its answer to a candidate, so a late write can replace a newer vote
 * (RATIS-2761). Here one write runs at a time, none takes back a term or a vote, and a failure ends the process.
 *
 * <p>The file has no checksum, so this class also writes a checksummed copy, which the next start compares. The copy is
 * not fsynced, which saves a sync in each election. After a power failure it may be older or missing; the next start
 * then detects fewer errors.
 */
public final class VoteStore implements RaftStorageMetadataFile {
    public static final String RATIS_FILE = "raft-meta";

    private final Path ratisFile;
    private final Path copy;
    private final Fatal fatal;
    private volatile VoteRecord stored = new VoteRecord(0, "");

    /** Creates a store; {@code ratisFile} is the vote file of Ratis. */
    public VoteStore(Path ratisFile, Path copy, Fatal fatal) {
        this.ratisFile = ratisFile;
        this.copy = copy;
        this.fatal = fatal;
    }

    /** Reads the file, and makes it durable: the process that wrote it may have been killed before its last fsync. */
    public synchronized void open() throws IOException {
        stored = VoteRecord.read(ratisFile).orElseThrow(() -> new IOException(ratisFile + " is damaged"));
        DurableFile.syncFolder(ratisFile.resolveSibling("."));
        if (!readCopy(copy).equals(Optional.of(stored))) {
            writeCopy(stored);
        }
    }

    @Override
    public RaftStorageMetadata getMetadata() {
        VoteRecord vote = stored;
        return RaftStorageMetadata.valueOf(vote.term(), RaftPeerId.valueOf(vote.votedFor()));
    }

    @Override
    public void persist(RaftStorageMetadata metadata) throws IOException {
        persist(new VoteRecord(metadata.getTerm(), metadata.getVotedFor().toString()));
    }

    /**
     * Stores this term unless the stored one is as high. Ratis stores the term of a leader only if it is new in memory,
     * but an election of this node may have raised it there and not yet on the disk.
     */
    public void persistTerm(long term) throws IOException {
        if (term > stored.term()) {
            persist(new VoteRecord(term, ""));
        }
    }

    /**
     * Stores the vote, unless the stored one already promises as much.
     *
     * @throws IOException also if this node has voted for another candidate in that term
     */
    private synchronized void persist(VoteRecord vote) throws IOException {
        if (!stored.contradicts(vote)) {
            return;
        }
        if (vote.contradicts(stored)) {
            throw new IOException("this node has already voted: " + stored);
        }
        try {
            DurableFile.replace(ratisFile, vote.toFile());
            writeCopy(vote);
        } catch (IOException e) {
            fatal.end(Fatal.Cause.LOG_IO, "the vote of this node could not be written: " + e, e);
            throw e;
        }
        stored = vote;
    }

    private void writeCopy(VoteRecord vote) throws IOException {
        Path temporary = copy.resolveSibling(copy.getFileName() + ".new");
        Files.writeString(temporary, encode(vote));
        Files.move(temporary, copy, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Reads the copy of the vote; empty if there is no copy or it is damaged. */
    public static Optional<VoteRecord> readCopy(Path copy) throws IOException {
        if (!Files.exists(copy)) {
            return Optional.empty();
        }
        String text = new String(Files.readAllBytes(copy), StandardCharsets.UTF_8);
        String[] words = text.split(" ", -1);
        return words.length < 2
                ? Optional.empty()
                : VoteRecord.parse(words[0], words[1])
                        .filter(vote -> encode(vote).equals(text));
    }

    /** The format is {@code TERM VOTED-FOR CRC32C}, separated by spaces. */
    private static String encode(VoteRecord vote) {
        String words = vote.term() + " " + vote.votedFor() + " ";
        return words + Checksums.hex(words);
    }
}
