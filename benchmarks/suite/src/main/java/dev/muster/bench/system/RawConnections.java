// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Many connections to one node, all on one thread. They simulate many client processes. With the client library of the
 * system, a thousand connections would mainly measure the library. The server sees no difference.
 */
public final class RawConnections implements AutoCloseable {
    private static final int MAX_FRAME_BYTES = 1 << 20;

    /** Creates the readers of new connections. */
    @FunctionalInterface
    public interface Protocol {
        /** Starts the protocol on a new connection. The reader is called on the thread of the connections. */
        Reader start(Connection connection) throws IOException;
    }

    /** Parses the received bytes of a connection. */
    @FunctionalInterface
    public interface Reader {
        /** Consumes all complete frames. The rest is in the buffer again at the next call. */
        void read(ByteBuffer in) throws IOException;
    }

    /** One connection. Connections are numbered from 0. Thread-safe. */
    public static final class Connection {
        private final int number;
        private final SocketChannel channel;

        private Connection(int number, SocketChannel channel) {
            this.number = number;
            this.channel = channel;
        }

        public int number() {
            return number;
        }

        /** Sends complete frames. They are small enough for the send buffer of the socket. */
        public void write(ByteBuffer frames) throws IOException {
            channel.write(frames);
            if (frames.hasRemaining()) {
                throw new IOException("the socket of connection " + number + " takes no more");
            }
        }

        private void close() {
            try {
                channel.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static final class Incoming {
        private final Connection connection;
        private final Reader reader;
        /** The bytes of an incomplete frame. */
        private byte[] rest = {};

        private Incoming(Connection connection, Reader reader) {
            this.connection = connection;
            this.reader = reader;
        }

        private void read(ByteBuffer in) throws IOException {
            in.clear().put(rest);
            if (connection.channel.read(in) < 0) {
                throw new IOException("the node closed connection " + connection.number);
            }
            reader.read(in.flip());
            if (in.remaining() == in.capacity()) {
                throw new IOException("a frame of more than " + MAX_FRAME_BYTES + " bytes");
            }
            if (rest.length > 0 || in.hasRemaining()) {
                rest = new byte[in.remaining()];
                in.get(rest);
            }
        }
    }

    private final Selector selector = Selector.open();
    private final List<Connection> connections = new ArrayList<>();
    private volatile @Nullable Exception failure;
    private volatile boolean closed;

    /** Opens {@code count} connections to a port on the loopback interface. */
    public RawConnections(int port, int count, Protocol protocol) throws IOException {
        for (int i = 0; i < count; i++) {
            SocketChannel channel = SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            channel.socket().setTcpNoDelay(true);
            channel.configureBlocking(false);
            Connection connection = new Connection(i, channel);
            connections.add(connection);
            channel.register(selector, SelectionKey.OP_READ, new Incoming(connection, protocol.start(connection)));
        }
        Thread thread = new Thread(this::run, "raw-connections");
        thread.setDaemon(true);
        thread.start();
    }

    public Connection get(int number) {
        return connections.get(number);
    }

    private void run() {
        // All connections share one buffer. A thousand buffers would not fit into the CPU caches.
        ByteBuffer in = ByteBuffer.allocate(MAX_FRAME_BYTES);
        try (selector) {
            while (!closed) {
                selector.select();
                Set<SelectionKey> keys = selector.selectedKeys();
                for (SelectionKey key : keys) {
                    ((Incoming) key.attachment()).read(in);
                }
                keys.clear();
            }
        } catch (IOException | RuntimeException e) {
            failure = e;
        } finally {
            connections.forEach(Connection::close);
        }
    }

    /**
     * Checks that no connection has failed.
     *
     * @throws IllegalStateException if one has; from then on no connection is read
     */
    public void check() {
        Exception cause = failure;
        if (cause != null) {
            throw new IllegalStateException("a connection failed, and what was measured since is worth nothing", cause);
        }
    }

    /** Closes all connections asynchronously. Throws if one has failed, as {@link #check} does. */
    @Override
    public void close() {
        closed = true;
        selector.wakeup();
        check();
    }
}
