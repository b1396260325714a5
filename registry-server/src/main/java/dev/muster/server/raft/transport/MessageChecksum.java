// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.transport;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/**
 * The CRC32C of the messages of Ratis on one connection. The checksum precedes a message as a protobuf field that Ratis
 * does not use. A message without it is accepted, so that a node keeps replicating in a cluster below the floor.
 * Confined to the reading thread.
 */
final class MessageChecksum {
    static final int BYTES = Short.BYTES + Integer.BYTES;

    /** The encoded tag of field 2047 with the type fixed32. */
    private static final short TAG = (short) 0xFD7F;

    /** Whether the peer has sent a checksum. From then on, a Ratis message without one counts as damaged. */
    private boolean isRequired;

    /** Writes the field at this offset. The message follows the field and ends with the array. */
    static void write(FrameKind kind, byte[] frame, int offset) {
        ByteBuffer.wrap(frame, offset, BYTES).putShort(TAG).putInt(compute(kind, frame, offset + BYTES));
    }

    /** Returns the message without its checksum; null if the message is damaged. */
    @Nullable
    ByteString verify(FrameKind kind, byte[] content) {
        ByteBuffer in = ByteBuffer.wrap(content);
        if (content.length < BYTES || in.getShort() != TAG) {
            boolean isOfRatis = kind != FrameKind.REFUSAL && kind != FrameKind.HEALTH;
            return isRequired && isOfRatis ? null : UnsafeByteOperations.unsafeWrap(content);
        }
        isRequired = true;
        return in.getInt() == compute(kind, content, BYTES)
                ? UnsafeByteOperations.unsafeWrap(content, BYTES, content.length - BYTES)
                : null;
    }

    private static int compute(FrameKind kind, byte[] bytes, int from) {
        CRC32C checksum = new CRC32C();
        checksum.update(kind.code());
        checksum.update(bytes, from, bytes.length - from);
        return (int) checksum.getValue();
    }
}
