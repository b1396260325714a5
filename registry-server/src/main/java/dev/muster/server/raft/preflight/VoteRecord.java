// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.preflight;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The persistent election state of a node: {@code currentTerm} and {@code votedFor} in the Raft paper. Immutable.
 *
 * @param term the newest term that the node knows
 * @param votedFor the peer id for which the node has voted in this term; empty if it has not voted
 */
public record VoteRecord(long term, String votedFor) {
    private static final Pattern TERM = Pattern.compile("\\d{1,18}");

    /** A peer id: the node name and the storage id. */
    private static final Pattern PEER = Pattern.compile(".+-[0-9a-f]{16}");

    /** Reads the file of Ratis; empty if it is not in the form that Ratis writes. */
    public static Optional<VoteRecord> read(Path file) throws IOException {
        Properties properties = new Properties();
        try (var in = Files.newBufferedReader(file)) {
            properties.load(in);
        } catch (CharacterCodingException | IllegalArgumentException e) {
            return Optional.empty();
        }
        return parse(properties.getProperty("term"), properties.getProperty("votedFor"));
    }

    /** Returns the content of the file that {@link #read} and Ratis read. */
    byte[] toFile() throws IOException {
        Properties properties = new Properties();
        properties.setProperty("term", Long.toString(term));
        properties.setProperty("votedFor", votedFor);
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        properties.store(content, null);
        return content.toByteArray();
    }

    /** Parses the two values; empty if they are invalid. */
    static Optional<VoteRecord> parse(@Nullable String term, @Nullable String votedFor) {
        return term != null
                        && TERM.matcher(term).matches()
                        && votedFor != null
                        && (votedFor.isEmpty() || isPeer(votedFor))
                ? Optional.of(new VoteRecord(Long.parseLong(term), votedFor))
                : Optional.empty();
    }

    static boolean isPeer(String id) {
        return PEER.matcher(id).matches();
    }

    /**
     * Whether a node that restarts with this state could contradict an earlier vote: its term is lower, or its vote in
     * the same term is missing or different.
     */
    public boolean contradicts(VoteRecord earlier) {
        return term < earlier.term
                || (term == earlier.term && !earlier.votedFor.isEmpty() && !earlier.votedFor.equals(votedFor));
    }

    @Override
    public String toString() {
        return "term " + term + ", " + (votedFor.isEmpty() ? "no vote" : "voted for " + votedFor);
    }
}
