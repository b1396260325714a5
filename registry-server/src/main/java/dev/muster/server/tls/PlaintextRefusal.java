// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.tls;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.AsciiString;
import io.netty.util.ReferenceCountUtil;

/**
 * Ends plaintext connections with a TLS alert, by which clients recognize that the node requires TLS. An HTTP/2 frame could
 * contain a text, but the client would send its request, and with it a token, as soon as it receives HTTP/2. Stateless.
 */
final class PlaintextRefusal implements ProtocolNegotiator {
    /** A record of TLS 1.2: fatal alert, unexpected message. */
    private static final byte[] ALERT = {0x15, 0x03, 0x03, 0, 2, 2, 10};

    @Override
    public AsciiString scheme() {
        return AsciiString.of("http");
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler connection) {
        return new Handler();
    }

    @Override
    public void close() {}

    /**
     * Sends the alert and then ignores what the client sends: a connection that is closed with unread data may lose the
     * alert. gRPC closes the connection after the handshake timeout if the client does not.
     */
    private static final class Handler extends ChannelInboundHandlerAdapter {
        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            context.writeAndFlush(Unpooled.wrappedBuffer(ALERT)).addListener(sent -> {
                var _ = ((DuplexChannel) context.channel()).shutdownOutput();
            });
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            // The negotiation ends here.
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ReferenceCountUtil.release(message);
        }
    }
}
