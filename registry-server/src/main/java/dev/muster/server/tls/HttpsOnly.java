// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.tls;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;

/** Accepts TLS on an HTTP port, and tells clients without TLS to use it. Confined to the thread of its connection. */
final class HttpsOnly extends HttpsOrPlaintext {
    private static final String BODY = """
            {"code":"BAD_REQUEST","message":"this port accepts only TLS","hint":"begin the URL with https"}
            """;
    private static final String RESPONSE = "HTTP/1.1 400 Bad Request\r\ncontent-type: application/json\r\n"
            + "connection: close\r\ncontent-length: " + BODY.length() + "\r\n\r\n" + BODY;

    HttpsOnly(TlsPort port) {
        super(port);
    }

    @Override
    protected ChannelHandler newNonSslHandler(ChannelHandlerContext context) {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext connection, Object request) {
                ReferenceCountUtil.release(request);
                connection
                        .writeAndFlush(Unpooled.copiedBuffer(RESPONSE, StandardCharsets.US_ASCII))
                        .addListener(ChannelFutureListener.CLOSE);
            }
        };
    }
}
