// SPDX-License-Identifier: Apache-2.0
package dev.muster.heap;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Reads the numbers of a dump in sequence. Throws {@link EOFException} at its end. Not thread-safe. */
final class DumpInput {
    static final int ID_BYTES = 8;
    static final int BUFFER_BYTES = 64 << 10;

    private final InputStream in;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES).limit(0);
    private final byte[] piece = new byte[BUFFER_BYTES];
    private long fetched;

    DumpInput(InputStream in) {
        this.in = in;
    }

    long position() {
        return fetched - buffer.remaining();
    }

    int u1() throws IOException {
        return Byte.toUnsignedInt(with(1).get());
    }

    int u2() throws IOException {
        return with(2).getChar();
    }

    long u4() throws IOException {
        return Integer.toUnsignedLong(with(4).getInt());
    }

    long id() throws IOException {
        return with(ID_BYTES).getLong();
    }

    String text(long length) throws IOException {
        if (length < 0 || length > BUFFER_BYTES) {
            throw DumpException.damaged("a name has " + length + " bytes");
        }
        byte[] bytes = new byte[(int) length];
        with(bytes.length).get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    void skip(long bytes) throws IOException {
        skipTo(position() + bytes);
    }

    void skipTo(long end) throws IOException {
        if (end < position()) {
            throw DumpException.damaged("a record goes beyond its end at byte " + end);
        }
        while (position() < end) {
            int step = (int) Math.min(end - position(), with(1).remaining());
            buffer.position(buffer.position() + step);
        }
    }

    /** Returns the buffer with at least this many bytes. */
    private ByteBuffer with(int bytes) throws IOException {
        while (buffer.remaining() < bytes) {
            int read = in.read(piece, 0, BUFFER_BYTES - buffer.remaining());
            if (read < 0) {
                throw new EOFException();
            }
            buffer.compact().put(piece, 0, read).flip();
            fetched += read;
        }
        return buffer;
    }
}
