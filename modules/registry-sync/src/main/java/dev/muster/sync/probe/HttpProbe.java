// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.probe;

import dev.muster.config.check.CheckProblem;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Sends GET, and judges the status line of the final response. Confined to the event loop. */
final class HttpProbe extends SimpleChannelInboundHandler<ByteBuf> {
    private static final Pattern STATUS_LINE =
            Pattern.compile("HTTP/1\\.[0-9] +([1-9][0-9]{2})(?: .*)?", Pattern.DOTALL);
    /** The status code is within the first characters of its line. */
    private static final int KEPT_CHARS = 32;
    /** The target may finish its response, because many servers log an error if they cannot. */
    private static final long LINGER_MILLIS = 100;

    private final ProbeTarget target;
    private final ProbeConnection connection;
    private final StringBuilder line = new StringBuilder(KEPT_CHARS);
    private boolean isInInterimResponse;
    private @Nullable Future<?> lingering;

    HttpProbe(ProbeTarget target, ProbeConnection connection) {
        super(ByteBuf.class);
        this.target = target;
        this.connection = connection;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        String request = "GET " + target.check().path() + " HTTP/1.1\r\nHost: " + target.authority()
                + "\r\nUser-Agent: " + ProbeConnection.USER_AGENT + "\r\nAccept: */*\r\nConnection: close\r\n\r\n";
        var unused = context.writeAndFlush(ByteBufUtil.writeAscii(context.alloc(), request));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
        while (lingering == null && bytes.isReadable()) {
            char next = (char) bytes.readUnsignedByte();
            if (next == '\n') {
                lineEnded(context);
                line.setLength(0);
            } else if (next != '\r' && line.length() < KEPT_CHARS) {
                line.append(next);
            }
        }
    }

    private void lineEnded(ChannelHandlerContext context) {
        if (isInInterimResponse) {
            isInInterimResponse = !line.isEmpty();
            return;
        }
        Matcher statusLine = STATUS_LINE.matcher(line);
        if (!statusLine.matches()) {
            connection.fail(CheckProblem.BAD_ANSWER);
            return;
        }
        String status = statusLine.group(1);
        isInInterimResponse = status.startsWith("1");
        if (!isInInterimResponse) {
            ProbeOutcome outcome = status.startsWith("2")
                    ? ProbeOutcome.PASSED
                    : new ProbeOutcome.Failed(CheckProblem.http(Integer.parseInt(status)));
            connection.answered(outcome);
            lingering =
                    context.executor().schedule(() -> connection.end(outcome), LINGER_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (lingering != null) {
            lingering.cancel(false);
        }
        context.fireChannelInactive();
    }
}
