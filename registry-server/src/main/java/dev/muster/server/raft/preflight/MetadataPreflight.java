// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.preflight;

import dev.muster.files.DurableFile;
import dev.muster.server.storage.DataFolder;
import dev.muster.server.storage.StorageException;
import dev.muster.server.storage.StorageException.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Checks the two small files in which Ratis stores the votes of this node and the members of its group, before Ratis
 * reads them. They have no checksums. The check refuses content in another form than Ratis writes, and votes that
 * contradict the copy of {@link VoteStore}. Damaged members are restored from {@link MembersCopy} if possible.
 * Stateless.
 *
 * <p>Votes are not restored from their copy: a flipped bit suggests bad hardware, which a person should look at.
 * Members are never taken from the setting {@code peers}, which is the operator's wish and not what the cluster has
 * decided.
 */
public final class MetadataPreflight {
    public static final String MEMBERS = "raft-meta.conf";

    /** The copy that Ratis keeps of the founders until it has applied a list of members. */
    private static final String FOUNDERS = "raft-meta.bootstrap";

    private MetadataPreflight() {}

    /**
     * Checks both files in the folder of a group. Returns the repairs, for the event log.
     *
     * @throws StorageException if the node must not start with these files
     */
    static List<String> check(DataFolder folder, Path groupFolder) throws IOException {
        List<String> repairs = checkMembers(folder, groupFolder.resolve(MEMBERS));
        checkVotes(folder, groupFolder.resolve(VoteStore.RATIS_FILE));
        // The identity of the data directory has the founders, too. Ratis would refuse to start if its unchecked copy
        // differed.
        Files.deleteIfExists(groupFolder.resolve(FOUNDERS));
        return repairs;
    }

    /**
     * Checks the file with the members, and restores it from its copy if it is damaged. Ratis does not start if it cannot
     * read the members.
     */
    private static List<String> checkMembers(DataFolder folder, Path file) throws IOException {
        if (!Files.exists(file)) {
            return List.of();
        }
        Optional<LogEntryProto> found = MembersCopy.parse(Files.readAllBytes(file));
        byte[] copied = new MembersCopy(folder.membersCopyFile()).read().orElse(new byte[0]);
        Optional<LogEntryProto> copy = MembersCopy.parse(copied);
        if (copy.isEmpty() && found.isEmpty()) {
            throw refusal(folder, Kind.UNUSABLE, file, "the file with the members is damaged");
        }
        if (copy.isEmpty()
                || found.equals(copy)
                || found.filter(now -> isNewer(now, copy.get())).isPresent()) {
            return List.of();
        }
        DurableFile.replace(file, copied);
        return List.of("raft-meta.conf was damaged and has been restored from its copy");
    }

    /**
     * Whether the members in the file of Ratis are a later configuration than the copy, which is possible because the
     * copy is written after the file. The same members with a higher log index count as damage: with a wrong index,
     * Ratis would ignore every later membership change that has a lower one.
     */
    private static boolean isNewer(LogEntryProto found, LogEntryProto copy) {
        return found.getIndex() > copy.getIndex()
                && !found.getConfigurationEntry().equals(copy.getConfigurationEntry());
    }

    private static void checkVotes(DataFolder folder, Path file) throws IOException {
        Optional<VoteRecord> copied = VoteStore.readCopy(folder.voteCopyFile());
        if (!Files.exists(file) && copied.isEmpty()) {
            return;
        }
        if (!Files.exists(file) || Files.size(file) == 0) {
            // Releases up to 0.8.0 leave an empty file if the disk is full when they write a vote.
            throw refusal(folder, Kind.VOTES_LOST, file, "the file with the votes of this node is empty or missing");
        }
        String damaged = "the file with the votes of this node is damaged";
        VoteRecord found = VoteRecord.read(file).orElseThrow(() -> refusal(folder, Kind.UNUSABLE, file, damaged));
        // The file is written before its copy, so it is newer if the node was killed in between.
        if (copied.isPresent() && found.contradicts(copied.get())) {
            throw refusal(folder, Kind.UNUSABLE, file, damaged + ": " + found + " (it was " + copied.get() + ")");
        }
    }

    private static StorageException refusal(DataFolder folder, Kind kind, Path file, String what) {
        return new StorageException(kind, file + ": " + what + "; " + folder.rejoinInstructions());
    }
}
