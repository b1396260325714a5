// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.snapshot;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.muster.core.RegistryState;
import dev.muster.internal.v1.SnapshotHeader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * Writes and reads snapshots. A snapshot is a complete state as a stream.
 *
 * <p>{@link #read} returns a state that equals the one that {@link #write} received, including all hashes. It rejects a
 * stream with a changed, missing or additional byte. Reader and writer need memory for one frame in addition to the
 * state, whatever its size. Equal states have equal snapshots. Numbers are big-endian:
 *
 * <pre>
 *   8  magic "MUSTRSNP"
 *   4  format version, 1
 *      frames, in the order of {@link SnapshotSection}; a section has as many frames as it needs:
 *        2  section
 *        2  flags; bit 0: a reader that does not know the section rejects the snapshot instead of skipping it
 *        4  number of records
 *        4  length of the payload, up to 1 MiB
 *        4  CRC32C of the previous 12 bytes and the payload
 *           payload: for each record its length as a varint and the encoded message
 *      the last frame has section 255 and this payload:
 *        8  number of bytes before this frame
 *        4  CRC32C of the bytes before this frame
 * </pre>
 *
 * <p>Stateless, thus thread-safe. A state can be written while newer ones are created.
 */
public final class SnapshotCodec {
    private SnapshotCodec() {}

    /**
     * The log position of a snapshot.
     *
     * @param groupId the id of the Raft group
     * @param term the term of the last included log entry
     * @param index the index of the last included log entry
     */
    public record Position(String groupId, long term, long index) {}

    /**
     * A snapshot that was read.
     *
     * @param header the header, which contains the log position
     * @param state the complete state
     */
    public record Snapshot(SnapshotHeader header, RegistryState state) {}

    /** Writes the state in chunks of about 256 KiB and flushes the stream, but does not close it. */
    public static void write(RegistryState state, Position position, OutputStream out) throws IOException {
        new StateWriter(state, new FrameWriter(out)).writeAll(position);
    }

    /**
     * Reads a snapshot, which must be followed by the end of the stream. Does not close the stream.
     *
     * @throws CorruptSnapshotException if the stream does not contain exactly one complete snapshot
     * @throws NewerSnapshotException if a newer release wrote the snapshot
     * @throws IOException if the stream cannot be read
     */
    public static Snapshot read(InputStream in) throws IOException {
        return read(in, RegistryState.empty());
    }

    /**
     * Reads a snapshot like {@link #read(InputStream)}. Objects whose encoding is the same in the known state are
     * reused instead of created again.
     */
    public static Snapshot read(InputStream in, RegistryState known) throws IOException {
        StateReader state = new StateReader(known);
        FrameReader frames = new FrameReader(in, state);
        try {
            frames.readAll();
            return state.finish();
        } catch (InvalidProtocolBufferException e) {
            throw frames.corrupt("a record is not readable", e);
        } catch (RuntimeException e) {
            throw frames.corrupt("its records contradict each other: " + e.getMessage(), e);
        }
    }

    /** Fails unless the state that was read back from a snapshot is the one that was written. */
    public static void verify(RegistryState written, RegistryState readBack) throws IOException {
        if (readBack.stateHash() != written.stateHash() || readBack.chain() != written.chain()) {
            throw new IOException("the data read back differs from the written data");
        }
    }
}
