// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import com.google.protobuf.ByteString;
import dev.muster.core.Rejection;
import dev.muster.server.replica.Statuses;
import dev.muster.server.rpc.access.LocalCaller;
import dev.muster.v1.Reason;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A request and its response. The response is either complete ({@link #respond}) or a stream ({@link #start}). Thread-safe:
 * all changes run on the thread of the connection, and none has an effect after the end of the exchange.
 */
public final class Exchange {
    private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);

    private static final int MAX_PARAMETERS = 1_024;

    /** The form of dates in HTTP. */
    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
            .withZone(ZoneOffset.UTC);

    private final Channel channel;
    private final HttpMethod method;
    private final HttpVersion version;
    private final HttpHeaders headers;
    private final QueryStringDecoder target;
    private final byte[] body;
    private final LocalCaller caller;
    private final Runnable onEnd;

    private boolean keepAlive;
    private boolean ended;
    private volatile Runnable onCancel = () -> {};

    Exchange(Channel channel, FullHttpRequest request, LocalCaller caller, Runnable onEnd) {
        this.channel = channel;
        this.method = request.method();
        this.version = request.protocolVersion();
        this.headers = request.headers();
        // A semicolon is a part of the value, as browsers see it.
        this.target = new QueryStringDecoder(request.uri(), StandardCharsets.UTF_8, true, MAX_PARAMETERS, true);
        this.body = ByteBufUtil.getBytes(request.content());
        this.caller = caller;
        this.onEnd = onEnd;
        this.keepAlive = HttpUtil.isKeepAlive(request);
    }

    HttpMethod method() {
        return method;
    }

    /** Throws a {@link Rejection} if the URL has an invalid percent encoding. */
    void checkTarget() {
        try {
            target.path();
            target.parameters();
            if (RequestTarget.isUtf8(target.uri())) {
                return;
            }
        } catch (IllegalArgumentException malformed) {
            // Refused below.
        }
        throw Rejection.invalid("URL", target.uri(), "percent encoding of UTF-8, such as %20");
    }

    /** The path as it was sent. */
    String rawPath() {
        return target.rawPath();
    }

    Map<String, List<String>> parameters() {
        return target.parameters();
    }

    Optional<String> header(CharSequence name) {
        return Optional.ofNullable(headers.get(name));
    }

    /** The body as text. Throws a {@link Rejection} if it is not in the character set that the client declares. */
    String body() {
        return RequestBody.decode(body, headers);
    }

    LocalCaller caller() {
        return caller;
    }

    /** Closes the connection after the response. */
    void closeConnection() {
        keepAlive = false;
    }

    /** Closes the connection after the response if the client should use another node. A load balancer selects one for a new connection. */
    void closeConnectionIfUnavailable(Throwable failure) {
        if (Statuses.error(failure).getReason() == Reason.REASON_UNAVAILABLE) {
            run(this::closeConnection);
        }
    }

    /** Ends the exchange with an error. */
    void fail(Throwable failure) {
        respond(ErrorBody.of(Statuses.error(failure)));
    }

    /** Sends a complete response and ends the exchange. */
    void respond(Response response) {
        Response encoded =
                response.encodedFor(header(HttpHeaderNames.ACCEPT_ENCODING).orElse(""));
        run(() -> finish(message(encoded, version, keepAlive)));
    }

    /** Whether the connection is closed. */
    boolean isAbandoned() {
        return !channel.isActive();
    }

    /** Runs the task if the client closes the connection before the end of the exchange. */
    void whenCancelled(Runnable task) {
        onCancel = task;
    }

    /** Begins a response that is sent in parts, each of them at once. */
    void start(String contentType) {
        run(() -> {
            HttpResponse message = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
            setHeaders(message, contentType);
            // nginx collects a response otherwise.
            message.headers().set("x-accel-buffering", "no");
            if (version.equals(HttpVersion.HTTP_1_1)) {
                HttpUtil.setTransferEncodingChunked(message, true);
            } else {
                keepAlive = false;
            }
            HttpUtil.setKeepAlive(message.headers(), version, keepAlive);
            var unused = channel.writeAndFlush(message);
        });
    }

    /** Sends a part of the response. {@code whenSent} runs when the next one can be sent without being queued. */
    void send(ByteString part, Runnable whenSent) {
        run(() -> channel.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(part.asReadOnlyByteBuffer())))
                .addListener(sent -> {
                    if (sent.isSuccess()) {
                        whenSent.run();
                    }
                }));
    }

    /** Ends a response that was sent in parts. */
    void end() {
        run(() -> finish(LastHttpContent.EMPTY_LAST_CONTENT));
    }

    /** The client has closed the connection. */
    void cancel() {
        if (!ended) {
            ended = true;
            onCancel.run();
        }
    }

    /** Runs the task on the thread of the connection, after the current one. Does nothing after the end of the exchange. */
    void later(Runnable task) {
        channel.eventLoop().execute(() -> run(task));
    }

    private void run(Runnable change) {
        if (channel.eventLoop().inEventLoop()) {
            if (!ended) {
                change.run();
            }
        } else {
            try {
                channel.eventLoop().execute(() -> run(change));
            } catch (RejectedExecutionException stopped) {
                LOG.debug("the node stops and sends no further responses");
            }
        }
    }

    private void finish(Object lastMessage) {
        ended = true;
        var written = channel.writeAndFlush(lastMessage);
        if (keepAlive) {
            onEnd.run();
        } else {
            written.addListener(ChannelFutureListener.CLOSE);
        }
    }

    /** Returns the message for a response. */
    static FullHttpResponse message(Response response, HttpVersion requestVersion, boolean keepAlive) {
        FullHttpResponse message = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                response.status(),
                Unpooled.wrappedBuffer(response.body().asReadOnlyByteBuffer()));
        setHeaders(message, response.contentType());
        response.headers().forEach(message.headers()::set);
        HttpUtil.setContentLength(message, response.body().size());
        HttpUtil.setKeepAlive(message.headers(), requestVersion, keepAlive);
        return message;
    }

    private static void setHeaders(HttpResponse message, String contentType) {
        message.headers()
                .set(HttpHeaderNames.DATE, DATE.format(Instant.now()))
                .set(HttpHeaderNames.CONTENT_TYPE, contentType)
                .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE)
                // Browsers must not take the texts of users for markup.
                .set("x-content-type-options", "nosniff");
    }
}
