// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.preflight;

import dev.muster.files.Checksums;
import dev.muster.files.DurableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * A checksummed copy of the Ratis file with the members, which has no checksum. A flipped bit in that file may change
 * the id of a member: the node would then not recognize its leader and never become ready. Thread-safe.
 *
 * <pre>
 *   8  magic "MUSTRMEM"
 *   4  CRC32C of the content
 *      the content of the Ratis file
 * </pre>
 */
public final class MembersCopy {
    private static final byte[] MAGIC = "MUSTRMEM".getBytes(StandardCharsets.US_ASCII);
    private static final int HEADER_BYTES = MAGIC.length + Integer.BYTES;

    private final Path file;

    public MembersCopy(Path file) {
        this.file = file;
    }

    /**
     * Replaces the copy durably if the file exists and differs from it.
     *
     * @throws IOException also if the file is incomplete, so that the copy stays
     */
    public synchronized void update(Path members) throws IOException {
        if (!Files.exists(members)) {
            return;
        }
        byte[] content = Files.readAllBytes(members);
        if (parse(content).isEmpty()) {
            throw new IOException(members + " is incomplete (expected: the members); check the free space of its disk");
        }
        if (Arrays.equals(content, read().orElse(null))) {
            return;
        }
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + content.length);
        bytes.put(MAGIC).putInt(Checksums.of(content)).put(content);
        DurableFile.replace(file, bytes.array());
    }

    /** Parses the content; empty if it is not in the form that Ratis writes. */
    static Optional<LogEntryProto> parse(byte[] content) {
        try {
            return Optional.of(LogEntryProto.parseFrom(content))
                    .filter(LogEntryProto::hasConfigurationEntry)
                    .filter(entry -> entry.getConfigurationEntry().getPeersList().stream()
                            .allMatch(peer -> VoteRecord.isPeer(peer.getId().toStringUtf8())));
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }

    /** The copied content; empty if there is no copy or it is damaged. */
    Optional<byte[]> read() throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        byte[] bytes = Files.readAllBytes(file);
        if (bytes.length < HEADER_BYTES || !Arrays.equals(MAGIC, Arrays.copyOf(bytes, MAGIC.length))) {
            return Optional.empty();
        }
        byte[] content = Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length);
        return ByteBuffer.wrap(bytes).getInt(MAGIC.length) == Checksums.of(content)
                ? Optional.of(content)
                : Optional.empty();
    }
}
