// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import com.google.protobuf.CodedInputStream;
import dev.muster.core.log.EntryCodec;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Stamp;
import dev.muster.server.raft.config.RaftGroupConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Creates and damages the log entry that registers one instance. */
public final class Entries {
    static final String ID = "the-damaged-instance";

    private Entries() {}

    public static byte[] intact(long term) {
        Command command = RaftGroupFixture.register("orders", ID).toBuilder()
                .setStamp(Stamp.newBuilder().setTerm(term))
                .build();
        return EntryCodec.encode(RaftGroupFixture.CLUSTER, RaftGroupConfig.GROUP, List.of(command))
                .toByteArray();
    }

    public static byte[] damaged(long term) {
        byte[] entry = intact(term);
        damage(entry);
        return entry;
    }

    public static LogEntryProto at(long index, byte[] data) {
        return LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setClientId(ClientId.emptyClientId().toByteString())
                        .setLogData(ByteString.copyFrom(data)))
                .build();
    }

    /** Flips a bit of the entry within these bytes. Returns its offset, or -1 if the entry is not there. */
    static int damage(byte[] bytes) {
        int offset = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(ID);
        if (offset >= 0) {
            bytes[offset] ^= 1;
        }
        return offset;
    }

    /** Damages the entry in a data folder, as a faulty disk does. */
    static void damageOnDisk(Path data) throws IOException {
        damageSegment(data, false);
    }

    /** Leaves a data folder like that of a node which has stored a damaged entry: the checksum of Ratis fits. */
    static void damageBeforeDisk(Path data) throws IOException {
        damageSegment(data, true);
    }

    private static void damageSegment(Path data, boolean renewsChecksum) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.filter(
                            path -> String.valueOf(path.getFileName()).startsWith("log_"))
                    .toList()) {
                byte[] segment = Files.readAllBytes(file);
                int offset = damage(segment);
                if (offset >= 0) {
                    if (renewsChecksum) {
                        renewChecksums(segment, offset);
                    }
                    Files.write(file, segment);
                    return;
                }
            }
        }
        throw new AssertionError("no segment in " + data + " has the entry");
    }

    private static void renewChecksums(byte[] segment, int upTo) throws IOException {
        int start = "RaftLog1".length();
        while (start < upTo) {
            CodedInputStream in = CodedInputStream.newInstance(segment, start, segment.length - start);
            int length = in.readRawVarint32() + in.getTotalBytesRead();
            CRC32C checksum = new CRC32C();
            checksum.update(segment, start, length);
            ByteBuffer.wrap(segment).putInt(start + length, (int) checksum.getValue());
            start += length + Integer.BYTES;
        }
    }
}
