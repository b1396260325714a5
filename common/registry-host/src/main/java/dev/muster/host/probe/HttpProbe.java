// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.probe;

import dev.muster.config.check.CheckProblem;
import dev.muster.host.probe.ProbeRequest.Sender;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslCloseCompletionEvent;
import java.net.ProtocolException;
import java.net.SocketException;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Sends an HTTP GET request, and derives the outcome from the status of the final response. A probe passes only after the end of the
 * headers, and a checker's probe also waits for the end of the {@link HttpBody}. Confined to the event loop.
 */
final class HttpProbe extends SimpleChannelInboundHandler<ByteBuf> {
    private static final Pattern STATUS_LINE =
            Pattern.compile("HTTP/1\\.[0-9] +([1-9][0-9]{2})(?: .*)?", Pattern.DOTALL);
    private static final int MIN_FINAL_STATUS = 200;
    private static final int NO_CONTENT = 204;

    /**
     * How long the connection stays open after the outcome is known. This lets the target finish its response, because many servers
     * log an error if they cannot.
     */
    private static final long LINGER_MILLIS = 100;

    private final ProbeRequest request;
    private final ProbeConnection connection;
    private final HttpLine line = new HttpLine();
    private final HttpBody body = new HttpBody();
    /** The status of the response that is arriving; 0 before its status line. */
    private int status;

    private boolean isInBody;
    private @Nullable Future<?> lingering;

    HttpProbe(ProbeRequest request, ProbeConnection connection) {
        super(ByteBuf.class);
        this.request = request;
        this.connection = connection;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        headers.putAll(Map.of("Host", request.authority(), "User-Agent", request.userAgent(), "Accept", "*/*"));
        headers.putAll(request.headers());
        StringBuilder head = new StringBuilder("GET " + request.resource() + " HTTP/1.1\r\n");
        for (String name : List.of("Host", "User-Agent")) {
            head.append(name + ": " + headers.remove(name) + "\r\n");
        }
        headers.forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
        head.append("Connection: close\r\n\r\n");
        var _ = context.writeAndFlush(ByteBufUtil.writeAscii(context.alloc(), head));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) throws ProtocolException {
        while (lingering == null && !isInBody && bytes.isReadable()) {
            String text = line.read(bytes);
            if (text != null && status == 0) {
                statusLine(context, text);
            } else if (text != null) {
                header(context, text);
            }
        }
        if (lingering == null && isInBody && body.read(bytes)) {
            answer(context, ProbeOutcome.PASSED);
        }
    }

    private void statusLine(ChannelHandlerContext context, String text) {
        Matcher statusLine = STATUS_LINE.matcher(text);
        if (!statusLine.matches()) {
            connection.fail(CheckProblem.BAD_ANSWER, "the answer does not begin with a status line of HTTP/1");
            return;
        }
        status = Integer.parseInt(statusLine.group(1));
        if (status >= MIN_FINAL_STATUS && !isSuccess()) {
            answer(context, new ProbeOutcome.Failed(CheckProblem.http(status)));
        }
    }

    private void header(ChannelHandlerContext context, String text) throws ProtocolException {
        boolean needsBody = isSuccess() && status != NO_CONTENT && request.sender() == Sender.CHECKER;
        if (needsBody) {
            body.header(text);
            isInBody = text.isEmpty();
        } else if (text.isEmpty() && isSuccess()) {
            answer(context, passed());
        } else if (text.isEmpty()) {
            status = 0;
        }
    }

    private boolean isSuccess() {
        return status / 100 == 2 || (status / 100 == 3 && request.sender() == Sender.KEEPER);
    }

    private ProbeOutcome passed() {
        return status / 100 == 3 ? new ProbeOutcome.Passed(OptionalInt.of(status)) : ProbeOutcome.PASSED;
    }

    private void answer(ChannelHandlerContext context, ProbeOutcome outcome) {
        connection.answered(outcome);
        // A keeper's probe closes the connection at once, because the wait would count against its timeout.
        long linger = request.sender() == Sender.KEEPER ? 0 : LINGER_MILLIS;
        lingering = context.executor().schedule(() -> connection.end(outcome), linger, TimeUnit.MILLISECONDS);
    }

    /**
     * Treats a TLS {@code close_notify} as the end of the connection. A target may send it, and then wait for the probe to close
     * the socket.
     */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslCloseCompletionEvent closed && closed.isSuccess()) {
            targetHasClosed(context);
        }
    }

    /** Treats a connection reset during the body as a normal close. A script that answers without reading the request causes one. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof SocketException && isInBody) {
            targetHasClosed(context);
        }
        context.fireExceptionCaught(cause);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        targetHasClosed(context);
        if (lingering != null) {
            lingering.cancel(false);
        }
        context.fireChannelInactive();
    }

    /**
     * Decides the outcome when the target has closed the connection. For a keeper's probe, the close also counts as the end of an
     * incomplete status line or of incomplete headers.
     */
    private void targetHasClosed(ChannelHandlerContext context) {
        boolean isKeeper = request.sender() == Sender.KEEPER;
        if (status == 0 && isKeeper) {
            statusLine(context, line.take());
        }
        if (isSuccess() && (isKeeper || (isInBody && body.endsWithConnection()))) {
            connection.end(passed());
        } else if (isSuccess()) {
            connection.fail(
                    CheckProblem.BAD_ANSWER,
                    "the connection ended before the end of the " + (isInBody ? "body" : "headers"));
        }
    }
}
