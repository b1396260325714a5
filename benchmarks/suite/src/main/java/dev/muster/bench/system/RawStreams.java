// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import com.google.protobuf.MessageLite;
import dev.muster.bench.system.RawConnections.Connection;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Opens one gRPC stream on each of many {@link RawConnections}. Implements only the parts of HTTP/2 (RFC 9113) and of
 * the gRPC framing that a reader of small messages needs.
 */
public final class RawStreams implements AutoCloseable {
    /** Receives messages on the thread of the connections. */
    @FunctionalInterface
    public interface Listener {
        /** Called for each message. The buffer is reused after this method returns. */
        void received(int connection, ByteBuffer message) throws IOException;
    }

    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int GOAWAY = 7;
    private static final int WINDOW_UPDATE = 8;

    private static final int ACK = 1;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;
    private static final int PADDED = 8;

    /** The bytes for length, type, flags and stream of a frame. */
    private static final int FRAME_HEADER = 9;
    /** The bytes for compression and length of a message. */
    private static final int MESSAGE_HEADER = 5;

    private static final int STREAM = 1;
    private static final short INITIAL_WINDOW_SIZE = 4;
    /**
     * The flow control window, half of that of the gRPC client for Java. With a larger one, the thread could take so
     * long for the data of the other connections that a server closes a connection: it does so after five seconds
     * without progress.
     */
    private static final int WINDOW = 1 << 19;
    /** The window of a new connection according to HTTP/2. */
    private static final int DEFAULT_WINDOW = 65_535;

    private final RawConnections connections;
    /**
     * Unused buffers for messages, which may arrive in several frames. Thousands of long messages may be incomplete at
     * the same time. Confined to the thread of the connections.
     */
    private final Deque<ByteBuffer> unusedBuffers = new ArrayDeque<>();

    /** Opens {@code count} connections to a port on the loopback interface, and calls the method on each. */
    public RawStreams(int port, int count, MethodDescriptor<?, ?> method, Listener listener) throws IOException {
        ByteBuffer call = call(method.getFullMethodName());
        this.connections = new RawConnections(port, count, connection -> {
            connection.write(call.duplicate());
            return new Stream(connection, listener);
        });
    }

    /** Sends a message in the stream of this connection. */
    public void send(int connection, MessageLite message) throws IOException {
        byte[] bytes = message.toByteArray();
        ByteBuffer payload = ByteBuffer.allocate(MESSAGE_HEADER + bytes.length)
                .put((byte) 0)
                .putInt(bytes.length)
                .put(bytes)
                .flip();
        connections.get(connection).write(frame(DATA, 0, STREAM, payload));
    }

    /** Checks that no connection has failed, as {@link RawConnections#check} does. */
    public void check() {
        connections.check();
    }

    @Override
    public void close() {
        connections.close();
    }

    private static ByteBuffer call(String method) {
        return ByteBuffer.allocate(512)
                .put(ascii("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"))
                .put(frame(
                        SETTINGS,
                        0,
                        0,
                        ByteBuffer.allocate(6)
                                .putShort(INITIAL_WINDOW_SIZE)
                                .putInt(WINDOW)
                                .flip()))
                .put(windowUpdate(0, WINDOW - DEFAULT_WINDOW))
                .put(frame(HEADERS, END_HEADERS, STREAM, headers(method)))
                .flip();
    }

    /** The headers of a gRPC call in HPACK: indexes of the static table (RFC 7541, appendix A), or literals. */
    private static ByteBuffer headers(String method) {
        return ByteBuffer.allocate(256)
                .put((byte) 0x83)
                .put((byte) 0x86)
                .put((byte) 0x04)
                .put(text("/" + method))
                .put((byte) 0x01)
                .put(text("localhost"))
                .put((byte) 0x0f)
                .put((byte) (31 - 0x0f))
                .put(text("application/grpc"))
                .put((byte) 0x00)
                .put(text("te"))
                .put(text("trailers"))
                .flip();
    }

    private static ByteBuffer text(String value) {
        return ByteBuffer.allocate(1 + value.length())
                .put((byte) value.length())
                .put(ascii(value))
                .flip();
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static ByteBuffer windowUpdate(int stream, int bytes) {
        return frame(
                WINDOW_UPDATE,
                0,
                stream,
                ByteBuffer.allocate(Integer.BYTES).putInt(bytes).flip());
    }

    private static ByteBuffer frame(int type, int flags, int stream, ByteBuffer payload) {
        return ByteBuffer.allocate(FRAME_HEADER + payload.remaining())
                .putInt(payload.remaining() << 8 | type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload)
                .flip();
    }

    private final class Stream implements RawConnections.Reader {
        private final Connection connection;
        private final Listener listener;
        private final ByteBuffer header = ByteBuffer.allocate(MESSAGE_HEADER);
        /** The received part of the current message, without its header. */
        private @Nullable ByteBuffer message;
        /** Bytes since the last window update. */
        private int received;

        private Stream(Connection connection, Listener listener) {
            this.connection = connection;
            this.listener = listener;
        }

        @Override
        public void read(ByteBuffer in) throws IOException {
            while (in.remaining() >= FRAME_HEADER) {
                int start = in.position();
                int length = in.getInt(start) >>> 8;
                if (in.remaining() < FRAME_HEADER + length) {
                    return;
                }
                ByteBuffer payload = in.slice(start + FRAME_HEADER, length);
                in.position(start + FRAME_HEADER + length);
                frame(in.get(start + 3), in.get(start + 4), payload);
            }
        }

        private void frame(int type, int flags, ByteBuffer payload) throws IOException {
            boolean ended = type == RST_STREAM
                    || type == GOAWAY
                    || ((type == DATA || type == HEADERS) && (flags & END_STREAM) != 0);
            if (ended || (type == DATA && (flags & PADDED) != 0)) {
                throw new IOException("the node ended the stream of connection " + connection.number()
                        + ", or pads its frames: type " + type + ", flags " + flags);
            }
            if (type == DATA) {
                data(payload);
            } else if ((type == SETTINGS || type == PING) && (flags & ACK) == 0) {
                connection.write(RawStreams.frame(type, ACK, 0, type == PING ? payload : ByteBuffer.allocate(0)));
            }
        }

        private void data(ByteBuffer payload) throws IOException {
            received += payload.remaining();
            if (received >= WINDOW / 2) {
                connection.write(windowUpdate(0, received));
                connection.write(windowUpdate(STREAM, received));
                received = 0;
            }
            while (payload.hasRemaining()) {
                if (message == null) {
                    move(payload, header);
                    if (header.hasRemaining()) {
                        return;
                    }
                    message = buffer(header.getInt(1));
                }
                move(payload, message);
                if (!message.hasRemaining()) {
                    listener.received(connection.number(), message.flip());
                    unusedBuffers.push(message);
                    message = null;
                    header.clear();
                }
            }
        }

        private ByteBuffer buffer(int length) {
            ByteBuffer buffer = unusedBuffers.poll();
            if (buffer == null || buffer.capacity() < length) {
                buffer = ByteBuffer.allocate(Integer.highestOneBit(length) * 2);
            }
            return buffer.clear().limit(length);
        }

        /** Copies as many bytes as possible. */
        private static void move(ByteBuffer from, ByteBuffer to) {
            int count = Math.min(from.remaining(), to.remaining());
            to.put(from.slice(from.position(), count));
            from.position(from.position() + count);
        }
    }
}
