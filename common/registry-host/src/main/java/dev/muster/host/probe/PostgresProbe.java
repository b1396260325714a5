// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.probe;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import dev.muster.config.check.CheckProblem;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import java.net.ProtocolException;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLException;

/**
 * Begins a login to PostgreSQL, with TLS if the server offers it. The server looks at its own state before it asks for a password, so
 * the probe needs no credentials. Confined to the event loop.
 *
 * <p>It accepts any certificate. A server that refuses only this user, database or address passes. A standby without
 * {@code hot_standby} is not serving. Neither is a server without a free connection, although {@code pg_isready}
 * reports success. A server that has only the connections for superusers left passes, because it reports that shortage
 * only after a login. A frozen server causes a timeout.
 */
final class PostgresProbe extends ByteToMessageDecoder {
    private static final int SSL_REQUEST = 80_877_103;
    private static final int PROTOCOL_3_0 = 196_608;
    private static final int MAX_MESSAGE_BYTES = 16 * 1024;

    /**
     * The SQLSTATE classes that affect every client: insufficient resources, and operator intervention such as startup and
     * shutdown. The classes for system and internal errors are left out, because connection poolers use them for an unknown user.
     */
    private static final Set<String> SERVER_FAULTS = Set.of("53", "57");

    private final ProbeRequest request;
    private final ProbeConnection connection;
    private boolean hasSentStartup;

    PostgresProbe(ProbeRequest request, ProbeConnection connection) {
        this.request = request;
        this.connection = connection;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (request.tls() == null) {
            sendStartup(context);
        } else {
            send(context, SSL_REQUEST, "");
        }
    }

    private void sendStartup(ChannelHandlerContext context) {
        hasSentStartup = true;
        send(context, PROTOCOL_3_0, "user\0" + request.userAgent() + "\0database\0postgres\0\0");
    }

    private static void send(ChannelHandlerContext context, int code, String parameters) {
        byte[] bytes = parameters.getBytes(UTF_8);
        var _ = context.writeAndFlush(context.alloc()
                .buffer()
                .writeInt(2 * Integer.BYTES + bytes.length)
                .writeInt(code)
                .writeBytes(bytes));
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> unused)
            throws ProtocolException, SSLException, GeneralSecurityException {
        byte type = bytes.getByte(bytes.readerIndex());
        if (!hasSentStartup && (type == 'S' || type == 'N') && bytes.readableBytes() == 1) {
            bytes.skipBytes(1);
            if (type == 'S') {
                connection.beginTls(context);
            }
            sendStartup(context);
        } else if (type != 'E' && !(type == 'R' && hasSentStartup)) {
            throw new ProtocolException("the answer is no message of PostgreSQL");
        } else if (bytes.readableBytes() > Integer.BYTES) {
            message(type, bytes);
        }
    }

    private void message(byte type, ByteBuf bytes) throws ProtocolException {
        int length = bytes.getInt(bytes.readerIndex() + 1);
        boolean hasLength = length >= Integer.BYTES && length <= MAX_MESSAGE_BYTES;
        if (type == 'E' && !hasLength) {
            // A server that cannot start a process for the connection sends plain text.
            connection.fail(CheckProblem.NOT_SERVING, bytes.skipBytes(1).toString(UTF_8));
        } else if (!hasLength) {
            throw new ProtocolException("the answer is no message of PostgreSQL");
        } else if (type == 'R') {
            connection.end(ProbeOutcome.PASSED);
        } else if (bytes.readableBytes() > length) {
            error(bytes.toString(bytes.readerIndex() + 1 + Integer.BYTES, length - Integer.BYTES, UTF_8));
        }
    }

    /**
     * Handles an error response. The probe fails only for {@link #SERVER_FAULTS}: any other error concerns only this user, database
     * or address.
     */
    private void error(String fields) throws ProtocolException {
        String state = field(fields, "C");
        if (state.length() < 2) {
            throw new ProtocolException("the error of the server has no SQLSTATE");
        }
        if (SERVER_FAULTS.contains(state.substring(0, 2))) {
            connection.fail(CheckProblem.NOT_SERVING, field(fields, "M") + " (SQLSTATE " + state + ")");
        } else {
            connection.end(ProbeOutcome.PASSED);
        }
    }

    private static String field(String fields, String type) {
        return Splitter.on('\0')
                .splitToStream(fields)
                .filter(field -> field.startsWith(type))
                .map(field -> field.substring(1))
                .findFirst()
                .orElse("");
    }
}
