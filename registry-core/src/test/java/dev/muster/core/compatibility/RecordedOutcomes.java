// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.compatibility;

import com.google.protobuf.ByteString;
import dev.muster.core.apply.Outcome;
import dev.muster.core.event.EventRecord;
import dev.muster.core.hash.Fingerprint;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Thousands of commands with the checksums of the outcomes that one release produced when it applied them to an empty
 * registry. In contrast to a {@link RecordedLog}, it does not contain the outcomes themselves. Immutable.
 *
 * <p>The file is a gzip stream: the number of commands, all encoded commands with their lengths, then all checksums.
 *
 * @param commands the encoded commands
 * @param checksums the checksum of each outcome
 */
record RecordedOutcomes(List<ByteString> commands, List<Checksum> checksums) {
    /** The suffix of the file names. */
    static final String SUFFIX = ".outcomes.gz";

    /**
     * The lowest bits of three hashes. The content hash contains everything since the cluster was created, so a
     * difference that one checksum misses is in the next one.
     *
     * @param result 8 bits of the hash of the encoded result
     * @param events 8 bits of the hash of the encoded events
     * @param content 16 bits of {@link dev.muster.core.RegistryState#contentHash()}
     */
    record Checksum(byte result, byte events, short content) {
        static Checksum of(Outcome outcome) {
            long events = 0;
            for (EventRecord event : outcome.events()) {
                events = Fingerprint.mix(events, Fingerprint.of(event.encoded().toByteArray()));
            }
            return new Checksum((byte) Fingerprint.of(outcome.result()), (byte) events, (short)
                    outcome.state().contentHash());
        }
    }

    static RecordedOutcomes read(Path file) throws IOException {
        try (DataInputStream in = new DataInputStream(new GZIPInputStream(Files.newInputStream(file)))) {
            int count = in.readInt();
            List<ByteString> commands = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                commands.add(ByteString.copyFrom(in.readNBytes(in.readInt())));
            }
            List<Checksum> checksums = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                checksums.add(new Checksum(in.readByte(), in.readByte(), in.readShort()));
            }
            return new RecordedOutcomes(commands, checksums);
        }
    }

    /** Writes a new file; an existing one is the record of a release and is not overwritten. */
    void write(Path file) throws IOException {
        OutputStream created = Files.newOutputStream(file, StandardOpenOption.CREATE_NEW);
        try (DataOutputStream out = new DataOutputStream(new GZIPOutputStream(created))) {
            out.writeInt(commands.size());
            for (ByteString command : commands) {
                out.writeInt(command.size());
                command.writeTo(out);
            }
            for (Checksum checksum : checksums) {
                out.writeByte(checksum.result());
                out.writeByte(checksum.events());
                out.writeShort(checksum.content());
            }
        }
    }
}
