// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.tls;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes TLS and plaintext connections on one gRPC port by their first bytes. gRPC has no public interface for
 * this; the internal one that this class uses exists for gRPC's own xDS module. Thread-safe.
 */
final class TlsOrPlaintext implements ProtocolNegotiator {
    /** The length of the header of a TLS record. */
    private static final int HEADER_BYTES = 5;

    private final TlsPort port;
    private final ProtocolNegotiator tls;
    private final ProtocolNegotiator plaintext;

    /** {@code plaintext} handles the connections without TLS. */
    TlsOrPlaintext(TlsPort port, ProtocolNegotiator plaintext) {
        this.port = port;
        this.tls = InternalProtocolNegotiators.serverTls(port.context());
        this.plaintext = plaintext;
    }

    @Override
    public AsciiString scheme() {
        return tls.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler connection) {
        return new Detector(connection);
    }

    @Override
    public void close() {
        tls.close();
        plaintext.close();
    }

    private void addGuard(ChannelPipeline pipeline) {
        // The handler of gRPC answers a close with GOAWAY, and lets the running calls finish.
        CertificateGuard guard = new CertificateGuard(port, () -> {
            var _ = pipeline.close();
        });
        pipeline.addAfter(pipeline.context(SslHandler.class).name(), null, guard);
    }

    /** Waits for the first bytes of a connection, and then replaces itself by the handler for them. */
    private final class Detector extends ByteToMessageDecoder {
        private final GrpcHttp2ConnectionHandler connection;
        /** The event with which gRPC starts the negotiation. It arrives before the first bytes. */
        private @Nullable Object start;

        Detector(GrpcHttp2ConnectionHandler connection) {
            this.connection = connection;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
            if (start == null) {
                start = event;
            } else {
                super.userEventTriggered(context, event);
            }
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            if (in.readableBytes() < HEADER_BYTES) {
                return;
            }
            boolean isEncrypted = SslHandler.isEncrypted(in, false);
            ProtocolNegotiator negotiator = isEncrypted ? tls : plaintext;
            context.pipeline().addAfter(context.name(), null, negotiator.newHandler(connection));
            if (start != null) {
                context.fireUserEventTriggered(start);
            }
            if (isEncrypted) {
                addGuard(context.pipeline());
            }
            // This passes the received bytes on to the new handler.
            context.pipeline().remove(this);
        }
    }
}
