// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.dns;

import com.google.common.net.InetAddresses;
import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.DatagramPacket;
import io.netty.handler.codec.dns.DatagramDnsResponseDecoder;
import io.netty.handler.codec.dns.DefaultDnsRecordDecoder;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsResponse;
import io.netty.handler.codec.dns.DnsSection;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Sends queries to a name server, and decodes the responses with another implementation. */
final class DnsClient {
    private static final int TIMEOUT_MILLIS = 10_000;

    private final SocketAddress server;

    DnsClient(int port) {
        this.server = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    /** A decoded response. Records are written as "TYPE data". */
    record Answer(
            ByteString bytes, int flags, int code, List<String> answers, List<String> authority, List<String> more) {}

    /** Returns a query. Without a payload size it has no OPT record. */
    static byte[] query(String name, int type, int flags, int payload) {
        ByteBuffer out = ByteBuffer.allocate(512)
                .putShort((short) 4711)
                .putShort((short) flags)
                .putShort((short) 1)
                .putInt(0)
                .putShort((short) (payload > 0 ? 1 : 0));
        out.put(DnsNames.encode(name).toByteArray()).putShort((short) type).putShort((short) 1);
        if (payload > 0) {
            out.put((byte) 0)
                    .putShort((short) RecordType.OPT)
                    .putShort((short) payload)
                    .putInt(0)
                    .putShort((short) 0);
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    Answer ask(String name, int type) throws IOException {
        return udp(query(name, type, 0, 0));
    }

    Answer udp(byte[] query) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(server);
            socket.send(new java.net.DatagramPacket(query, query.length));
            java.net.DatagramPacket received = new java.net.DatagramPacket(new byte[65_535], 65_535);
            socket.receive(received);
            return decode(Arrays.copyOf(received.getData(), received.getLength()));
        }
    }

    /** Sends a query from 127.0.0.1, and returns the address from which the response comes. */
    static InetAddress sourceOfAnswer(InetAddress server, int port) throws IOException {
        byte[] query = query("muster", RecordType.SOA, 0, 0);
        try (DatagramSocket socket = new DatagramSocket(0, InetAddresses.forString("127.0.0.1"))) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.send(new java.net.DatagramPacket(query, query.length, server, port));
            java.net.DatagramPacket received = new java.net.DatagramPacket(new byte[512], 512);
            socket.receive(received);
            return received.getAddress();
        }
    }

    /** Sends several queries at once over one connection. */
    List<Answer> tcp(byte[]... queries) throws IOException {
        try (Connection connection = connect()) {
            for (byte[] query : queries) {
                connection.send(framed(query));
            }
            List<Answer> answers = new ArrayList<>();
            for (int i = 0; i < queries.length; i++) {
                answers.add(connection.receive());
            }
            return answers;
        }
    }

    /** Returns a query as it is sent over TCP, after its length. */
    static byte[] framed(byte[] query) {
        return ByteBuffer.allocate(Short.BYTES + query.length)
                .putShort((short) query.length)
                .put(query)
                .array();
    }

    Connection connect() throws IOException {
        Socket socket = new Socket();
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        socket.connect(server, TIMEOUT_MILLIS);
        return new Connection(socket);
    }

    /** A TCP connection to the name server. */
    record Connection(Socket socket) implements AutoCloseable {
        void send(byte[] bytes) throws IOException {
            socket.getOutputStream().write(bytes);
        }

        Answer receive() throws IOException {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            return decode(in.readNBytes(in.readUnsignedShort()));
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    private static Answer decode(byte[] bytes) {
        EmbeddedChannel decoder = new EmbeddedChannel(new DatagramDnsResponseDecoder());
        InetSocketAddress anywhere = new InetSocketAddress(1);
        decoder.writeInbound(new DatagramPacket(Unpooled.wrappedBuffer(bytes), anywhere, anywhere));
        DnsResponse response = decoder.readInbound();
        try {
            return new Answer(
                    ByteString.copyFrom(bytes),
                    Short.toUnsignedInt(ByteBuffer.wrap(bytes).getShort(2)),
                    response.code().intValue(),
                    records(response, DnsSection.ANSWER),
                    records(response, DnsSection.AUTHORITY),
                    records(response, DnsSection.ADDITIONAL));
        } finally {
            response.release();
        }
    }

    private static List<String> records(DnsResponse response, DnsSection section) {
        List<String> records = new ArrayList<>();
        for (int i = 0; i < response.count(section); i++) {
            records.add(
                    response.recordAt(section, i) instanceof DnsRawRecord raw
                            ? raw.type().name() + " " + data(raw)
                            : "OPT");
        }
        return records;
    }

    private static String data(DnsRawRecord record) {
        ByteBuf data = record.content();
        try {
            return switch (record.type().intValue()) {
                case RecordType.A, RecordType.AAAA ->
                    InetAddress.getByAddress(ByteBufUtil.getBytes(data)).getHostAddress();
                case RecordType.SRV ->
                    data.readUnsignedShort() + " " + data.readUnsignedShort() + " " + data.readUnsignedShort() + " "
                            + DefaultDnsRecordDecoder.decodeName(data);
                case RecordType.NS -> DefaultDnsRecordDecoder.decodeName(data);
                default -> record.name();
            };
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }
}
