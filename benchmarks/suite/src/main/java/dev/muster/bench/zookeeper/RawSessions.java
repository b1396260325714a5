// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.zookeeper;

import dev.muster.bench.system.RawConnections;
import dev.muster.bench.system.RawConnections.Connection;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.jspecify.annotations.Nullable;

/**
 * Many sessions of ZooKeeper on {@link RawConnections}, because the client library needs two threads for each session.
 */
final class RawSessions implements AutoCloseable {
    /** The xid of a ping and of its answer. */
    static final int PING = -2;
    /** The xid of a watch event. */
    static final int NOTIFICATION = -1;

    private final RawConnections connections;

    /** Receives answers and events on the thread of the connections. */
    interface Listener {
        /** Called for each answer and event of a session. The archive contains the body. */
        void received(int session, ReplyHeader header, BinaryInputArchive body) throws IOException;
    }

    /** Opens {@code count} sessions. Returns when the node has granted all of them. */
    RawSessions(int port, int count, int timeoutMillis, Listener listener) throws IOException, InterruptedException {
        CountDownLatch granted = new CountDownLatch(count);
        ByteBuffer connect = frame(new ConnectRequest(0, 0, timeoutMillis, 0, new byte[16], false));
        this.connections = new RawConnections(port, count, connection -> {
            connection.write(connect.duplicate());
            return new Session(connection, granted, listener);
        });
        if (!granted.await(60, TimeUnit.SECONDS)) {
            connections.check();
            throw new IOException(granted.getCount() + " sessions were not granted");
        }
    }

    /** Sends a request. Its answer has the same xid. */
    void send(int session, int xid, int type, @Nullable Record body) throws IOException {
        RequestHeader header = new RequestHeader(xid, type);
        connections.get(session).write(body == null ? frame(header) : frame(header, body));
    }

    void ping(int session) throws IOException {
        send(session, PING, ZooDefs.OpCode.ping, null);
    }

    /** Checks that no connection has failed, as {@link RawConnections#check} does. */
    void check() {
        connections.check();
    }

    @Override
    public void close() {
        connections.close();
    }

    /** Encodes a frame with its length. */
    static ByteBuffer frame(Record... records) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        BinaryOutputArchive archive = BinaryOutputArchive.getArchive(bytes);
        archive.writeInt(0, "length");
        for (Record record : records) {
            record.serialize(archive, "record");
        }
        ByteBuffer frame = ByteBuffer.wrap(bytes.toByteArray());
        frame.putInt(0, frame.capacity() - Integer.BYTES);
        return frame;
    }

    private static final class Session implements RawConnections.Reader {
        private final Connection connection;
        private final CountDownLatch granted;
        private final Listener listener;
        private boolean open;

        private Session(Connection connection, CountDownLatch granted, Listener listener) {
            this.connection = connection;
            this.granted = granted;
            this.listener = listener;
        }

        @Override
        public void read(ByteBuffer in) throws IOException {
            while (in.remaining() >= Integer.BYTES && in.remaining() - Integer.BYTES >= in.getInt(in.position())) {
                int length = in.getInt();
                received(new ByteArrayInputStream(in.array(), in.arrayOffset() + in.position(), length));
                in.position(in.position() + length);
            }
        }

        private void received(ByteArrayInputStream frame) throws IOException {
            if (!open) {
                // The answer to the connect request has no header.
                open = true;
                granted.countDown();
                return;
            }
            BinaryInputArchive archive = BinaryInputArchive.getArchive(frame);
            ReplyHeader header = new ReplyHeader();
            header.deserialize(archive, "header");
            listener.received(connection.number(), header, archive);
        }
    }
}
