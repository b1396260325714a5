// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.probe;

import dev.muster.config.check.CheckProblem;
import dev.muster.host.probe.ProbeRequest.Sender;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Sends GET, and judges the status of the final response. A success needs the end of the headers. Confined to the event loop. */
final class HttpProbe extends SimpleChannelInboundHandler<ByteBuf> {
    private static final Pattern STATUS_LINE =
            Pattern.compile("HTTP/1\\.[0-9] +([1-9][0-9]{2})(?: .*)?", Pattern.DOTALL);
    private static final int MIN_FINAL_STATUS = 200;

    /** The status code is within the first characters of its line. */
    private static final int KEPT_CHARS = 32;
    /** The target may finish its response, because many servers log an error if they cannot. */
    private static final long LINGER_MILLIS = 100;

    private final ProbeRequest request;
    private final ProbeConnection connection;
    private final StringBuilder line = new StringBuilder(KEPT_CHARS);
    /** The status of the response whose headers are arriving; 0 before its status line. */
    private int status;

    private @Nullable Future<?> lingering;

    HttpProbe(ProbeRequest request, ProbeConnection connection) {
        super(ByteBuf.class);
        this.request = request;
        this.connection = connection;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        String head = "GET " + request.resource() + " HTTP/1.1\r\nHost: " + request.authority() + "\r\nUser-Agent: "
                + request.userAgent() + "\r\nAccept: */*\r\nConnection: close\r\n\r\n";
        var unused = context.writeAndFlush(ByteBufUtil.writeAscii(context.alloc(), head));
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
        if (status == 0) {
            Matcher statusLine = STATUS_LINE.matcher(line);
            if (!statusLine.matches()) {
                connection.fail(CheckProblem.BAD_ANSWER);
                return;
            }
            status = Integer.parseInt(statusLine.group(1));
            if (status >= MIN_FINAL_STATUS && !isSuccess()) {
                answer(context, new ProbeOutcome.Failed(CheckProblem.http(status)));
            }
        } else if (line.isEmpty() && isSuccess()) {
            answer(context, ProbeOutcome.PASSED);
        } else if (line.isEmpty()) {
            status = 0;
        }
    }

    private boolean isSuccess() {
        return status / 100 == 2 || (status / 100 == 3 && request.sender() == Sender.KEEPER);
    }

    private void answer(ChannelHandlerContext context, ProbeOutcome outcome) {
        connection.answered(outcome);
        // The timeout of a keeper would count the wait.
        long linger = request.sender() == Sender.KEEPER ? 0 : LINGER_MILLIS;
        lingering = context.executor().schedule(() -> connection.end(outcome), linger, TimeUnit.MILLISECONDS);
    }

    /** The end of the connection also ends the headers. */
    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (status == 0 && request.sender() == Sender.KEEPER) {
            lineEnded(context);
        }
        if (isSuccess()) {
            connection.answered(ProbeOutcome.PASSED);
        }
        if (lingering != null) {
            lingering.cancel(false);
        }
        context.fireChannelInactive();
    }
}
