// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.preflight;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.muster.files.Checksums;
import dev.muster.files.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Makes each vote of this node durable before the node sends it. Ratis 3.3.1 renames its vote file without an fsync of
 * the folder: a node could forget a counted vote after a power failure. The file also has no checksum: a flipped bit
 * could change the vote. This class fsyncs the folder and writes a checksummed copy of the vote, which the next start
 * compares.
 *
 * <p>The copy is not fsynced, which saves a second sync in each election. After a power failure it may be older or
 * missing; the next start then detects fewer errors. Thread-safe.
 */
public final class VoteStore {
    public static final String RATIS_FILE = "raft-meta";

    private final Path ratisFile;
    private final Path copy;

    @GuardedBy("this")
    private @Nullable VoteRecord persisted;

    private volatile long persistedTerm = -1;

    /** Creates a store; {@code ratisFile} is the vote file of Ratis. */
    public VoteStore(Path ratisFile, Path copy) {
        this.ratisFile = ratisFile;
        this.copy = copy;
    }

    /** Makes the current vote of Ratis durable and copies it. */
    public synchronized void persist() throws IOException {
        VoteRecord now = Files.exists(ratisFile) ? VoteRecord.read(ratisFile).orElse(null) : null;
        if (now != null && !now.equals(persisted)) {
            DurableFile.syncFolder(ratisFile.resolveSibling("."));
            Path temporary = copy.resolveSibling(copy.getFileName() + ".new");
            Files.writeString(temporary, encode(now));
            Files.move(temporary, copy, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            persisted = now;
            persistedTerm = now.term();
        }
    }

    /**
     * Calls {@link #persist} if this term is newer than the last persisted one. That suffices because a follower does
     * not change its vote within the term of its leader.
     */
    public void persistTerm(long term) throws IOException {
        if (term > persistedTerm) {
            persist();
        }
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
