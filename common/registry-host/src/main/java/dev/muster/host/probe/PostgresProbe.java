// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.probe;

import dev.muster.config.check.CheckProblem;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;

/**
 * Asks PostgreSQL whether it supports TLS, which needs no credentials. Either answer shows that the server runs, whereas the operating
 * system accepts connections for a frozen one, too. Confined to the event loop.
 */
final class PostgresProbe extends SimpleChannelInboundHandler<ByteBuf> {
    private static final int REQUEST_BYTES = 8;
    private static final int SSL_REQUEST = 80_877_103;

    private final ProbeConnection connection;

    PostgresProbe(ProbeConnection connection) {
        super(ByteBuf.class);
        this.connection = connection;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        var unused = context.writeAndFlush(
                context.alloc().buffer(REQUEST_BYTES).writeInt(REQUEST_BYTES).writeInt(SSL_REQUEST));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
        byte answer = bytes.readByte();
        if ((answer == 'S' || answer == 'N') && !bytes.isReadable()) {
            connection.end(ProbeOutcome.PASSED);
        } else {
            connection.fail(answer == 'E' ? CheckProblem.NOT_SERVING : CheckProblem.BAD_ANSWER);
        }
    }
}
