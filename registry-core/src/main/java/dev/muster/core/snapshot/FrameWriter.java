// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.snapshot;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import dev.muster.core.catalog.InstanceRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/**
 * Writes records in frames with checksums. It keeps one frame in memory and reuses its buffer. Otherwise a large
 * snapshot would create much garbage, and clients would wait for the garbage collection. Not thread-safe.
 */
final class FrameWriter {
    private final OutputStream out;
    private final CRC32C total = new CRC32C();
    private final ByteArrayOutputStream payload = new ByteArrayOutputStream(FrameFormat.BUFFER_BYTES);
    /** Writes to the payload. Flushed after each record. */
    private final CodedOutputStream encoder = CodedOutputStream.newInstance(payload);

    private long offset;
    private SnapshotSection section = SnapshotSection.HEADER;
    private int count;

    FrameWriter(OutputStream out) throws IOException {
        this.out = new CheckedOutputStream(out, total);
        encoder.useDeterministicSerialization();
        writeBytes(ByteBuffer.allocate(FrameFormat.MAGIC.length + Integer.BYTES)
                .put(FrameFormat.MAGIC)
                .putInt(FrameFormat.VERSION)
                .array());
    }

    /** Appends a record. All records of a section are written consecutively. */
    void write(SnapshotSection section, MessageLite record) throws IOException {
        startRecord(section);
        encoder.writeMessageNoTag(record);
        encoder.flush();
    }

    /** Appends an encoded record. */
    void write(SnapshotSection section, ByteString record) throws IOException {
        startRecord(section);
        encoder.writeBytesNoTag(record);
        encoder.flush();
    }

    void write(SnapshotSection section, InstanceRecord instance) throws IOException {
        startRecord(section);
        instance.writeDelimitedTo(encoder);
        encoder.flush();
    }

    /** Writes the last frame. */
    void end() throws IOException {
        writeFrame();
        byte[] trailer = ByteBuffer.allocate(FrameFormat.END_BYTES)
                .putLong(offset)
                .putInt((int) total.getValue())
                .array();
        section = SnapshotSection.END;
        payload.writeBytes(trailer);
        writeFrame();
        out.flush();
    }

    private void startRecord(SnapshotSection next) throws IOException {
        if (next != section || payload.size() >= FrameFormat.TARGET_PAYLOAD_BYTES) {
            writeFrame();
            section = next;
        }
        count++;
    }

    private void writeFrame() throws IOException {
        int length = payload.size();
        if (length == 0) {
            return;
        }
        if (length > FrameFormat.MAX_PAYLOAD_BYTES) {
            throw new IllegalStateException("a frame of " + section + " has " + length + " bytes (expected: at most "
                    + FrameFormat.MAX_PAYLOAD_BYTES + ")");
        }
        ByteBuffer header = ByteBuffer.allocate(FrameFormat.HEADER_BYTES)
                .putShort((short) section.number())
                .putShort((short) FrameFormat.REQUIRED)
                .putInt(count)
                .putInt(length);
        CRC32C crc = new CRC32C();
        crc.update(header.array(), 0, FrameFormat.CHECKED_HEADER_BYTES);
        payload.writeTo(new CheckedOutputStream(OutputStream.nullOutputStream(), crc));
        writeBytes(header.putInt((int) crc.getValue()).array());
        payload.writeTo(out);
        offset += length;
        payload.reset();
        count = 0;
    }

    private void writeBytes(byte[] bytes) throws IOException {
        out.write(bytes);
        offset += bytes.length;
    }
}
