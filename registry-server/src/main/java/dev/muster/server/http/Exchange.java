// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import com.google.protobuf.ByteString;
import dev.muster.core.Rejection;
import dev.muster.response.Body;
import dev.muster.server.replica.Statuses;
import dev.muster.server.rpc.access.LocalCaller;
import dev.muster.v1.Reason;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A request and its response. The response is either one body ({@link #respond}) or a stream of events ({@link #start}). Thread-safe:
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

    private final LocalCaller caller;
    private final ChunkedResponseSender transfers;
    private final ResponseWriter writer;
    private final Runnable onEnd;

    private byte @Nullable [] body;
    private boolean keepAlive;
    private boolean ended;
    private Runnable endTransfer = () -> {};

    /** The actions queued until the large chunked part that is being sent is complete; null if no such part is being sent. */
    private @Nullable List<Runnable> afterPart;

    private volatile Runnable onCancel = () -> {};

    Exchange(
            Channel channel,
            FullHttpRequest request,
            LocalCaller caller,
            ChunkedResponseSender transfers,
            Runnable onEnd) {
        this.transfers = transfers;
        this.writer = new ResponseWriter(channel, transfers.budget());
        this.channel = channel;
        this.method = request.method();
        this.version = request.protocolVersion();
        this.headers = request.headers();
        // A semicolon does not separate parameters, as in browsers.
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

    /** The path without percent-decoding. */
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
        return RequestBody.decode(Objects.requireNonNull(body, "the handler has returned"), headers);
    }

    /** Releases the request body after the handler has returned, so that a waiting request retains only its parsed form. */
    void dropBody() {
        body = null;
    }

    LocalCaller caller() {
        return caller;
    }

    /** Closes the connection after the response. */
    void closeConnection() {
        keepAlive = false;
    }

    /**
     * Closes the connection after the response if the failure is UNAVAILABLE. The client should then use another node, and a load
     * balancer selects another node only for a new connection.
     */
    void closeConnectionIfUnavailable(Throwable failure) {
        if (Statuses.error(failure).getReason() == Reason.REASON_UNAVAILABLE) {
            run(this::closeConnection);
        }
    }

    /** Ends the exchange with an error. */
    void fail(Throwable failure) {
        respond(ErrorBody.of(Statuses.error(failure)));
    }

    /**
     * Sends a response and ends the exchange. A large response to a read can be replaced by an error if the node lacks memory.
     * The response to a write is not, because the write has already been executed.
     */
    void respond(Response response) {
        String accepted = header(HttpHeaderNames.ACCEPT_ENCODING).orElse("");
        boolean isRead = method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD);
        if (isShort(response.body()) || (!isRead && response.body() instanceof Body.Whole)) {
            respondAtOnce(response.encodedFor(accepted));
        } else {
            boolean compresses = response.mayBeCompressed(accepted);
            run(() -> endTransfer =
                    transfers.send(response.body(), compresses, new LongResponse(response, accepted, compresses)));
        }
    }

    private static boolean isShort(Body body) {
        return body instanceof Body.Whole whole && whole.bytes().size() <= Chunker.CHUNK_BYTES;
    }

    /** Sends a response of a bounded size that must not be refused for lack of memory. */
    void respondAlways(Response response) {
        respondAtOnce(
                response.encodedFor(header(HttpHeaderNames.ACCEPT_ENCODING).orElse("")));
    }

    private void respondAtOnce(Response response) {
        run(() -> finish(message(response, version, keepAlive), response.bytes().size()));
    }

    /**
     * A large response that is sent in chunks. The headers go out with the first chunk, so that an earlier error still gets its own
     * HTTP status.
     */
    private final class LongResponse implements ChunkedResponseSender.Receiver {
        private final Response response;
        private final String accepted;
        private final boolean compresses;
        private boolean hasBegun;

        LongResponse(Response response, String accepted, boolean compresses) {
            this.response = response;
            this.accepted = accepted;
            this.compresses = compresses;
        }

        @Override
        public void accept(Chunker.Chunk chunk, Runnable next) {
            if (chunk.isWhole()) {
                next.run();
                respondAtOnce(new Response(response.status(), response.contentType(), chunk.bytes(), response.headers())
                        .encodedFor(accepted));
                return;
            }
            if (!hasBegun) {
                hasBegun = true;
                begin();
            }
            write(chunk.bytes(), () -> {
                next.run();
                if (chunk.isLast()) {
                    end();
                }
            });
        }

        private void begin() {
            HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, response.status());
            setHeaders(head, response.contentType());
            response.headers().forEach(head.headers()::set);
            if (compresses) {
                head.headers().set(HttpHeaderNames.CONTENT_ENCODING, HttpHeaderValues.GZIP);
            } else if (response.body() instanceof Body.Whole whole) {
                HttpUtil.setContentLength(head, whole.bytes().size());
            }
            writeHead(head);
        }

        @Override
        public void fail(Throwable failure) {
            if (hasBegun) {
                abort(failure);
            } else {
                Exchange.this.fail(failure);
            }
        }
    }

    /** Closes the connection after a failure in the middle of the body. The missing end tells the client that the body is incomplete. */
    private void abort(Throwable failure) {
        if (Statuses.error(failure).getReason() == Reason.REASON_INTERNAL) {
            LOG.error("a response was not completed", failure);
        }
        writer.close();
    }

    /** Whether the connection is closed. */
    boolean isAbandoned() {
        return !channel.isActive();
    }

    /** Runs the task if the client closes the connection before the end of the exchange. */
    void whenCancelled(Runnable task) {
        onCancel = task;
    }

    /** Starts a streaming response. Each part is sent immediately. */
    void start(String contentType) {
        run(() -> {
            HttpResponse message = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
            setHeaders(message, contentType);
            // Disables response buffering in nginx.
            message.headers().set("x-accel-buffering", "no");
            writeHead(message);
        });
    }

    private void writeHead(HttpResponse head) {
        if (!HttpUtil.isContentLengthSet(head)) {
            if (version.equals(HttpVersion.HTTP_1_1)) {
                HttpUtil.setTransferEncodingChunked(head, true);
            } else {
                keepAlive = false;
            }
        }
        HttpUtil.setKeepAlive(head.headers(), version, keepAlive);
        var _ = channel.writeAndFlush(head);
    }

    /** Sends a short part of a streaming response. {@code whenSent} runs when the next one can be sent without being queued. */
    void send(Body part, Runnable whenSent) {
        send(part, whenSent, this::abort);
    }

    /** Sends a part of any length. {@code whenRefused} runs if nothing of it was sent, because the node has no memory for it. */
    void send(Body part, Runnable whenSent, Consumer<Throwable> whenRefused) {
        inOrder(() -> {
            if (part instanceof Body.Whole whole && isShort(part)) {
                write(whole.bytes(), whenSent);
            } else {
                afterPart = new ArrayList<>();
                endTransfer = transfers.send(part, false, new LongPart(whenSent, whenRefused));
            }
        });
    }

    private void inOrder(Runnable change) {
        run(() -> {
            if (afterPart == null) {
                change.run();
            } else {
                afterPart.add(change);
            }
        });
    }

    private final class LongPart implements ChunkedResponseSender.Receiver {
        private final Runnable whenSent;
        private final Consumer<Throwable> whenRefused;
        private boolean hasBegun;

        LongPart(Runnable whenSent, Consumer<Throwable> whenRefused) {
            this.whenSent = whenSent;
            this.whenRefused = whenRefused;
        }

        @Override
        public void accept(Chunker.Chunk chunk, Runnable next) {
            hasBegun = true;
            write(chunk.bytes(), () -> {
                next.run();
                if (chunk.isLast()) {
                    resume();
                    whenSent.run();
                }
            });
        }

        @Override
        public void fail(Throwable failure) {
            if (hasBegun) {
                abort(failure);
            } else {
                resume();
                whenRefused.accept(failure);
            }
        }

        private void resume() {
            List<Runnable> waiting = Objects.requireNonNull(afterPart);
            afterPart = null;
            // Drop the reference, so that an idle stream does not retain the part.
            endTransfer = () -> {};
            waiting.forEach(Exchange.this::inOrder);
        }
    }

    private void write(ByteString bytes, Runnable whenSent) {
        writer.write(
                new DefaultHttpContent(Unpooled.wrappedBuffer(bytes.asReadOnlyByteBuffer())), bytes.size(), whenSent);
    }

    /** Ends a streaming response. */
    void end() {
        inOrder(() -> finish(LastHttpContent.EMPTY_LAST_CONTENT, 0));
    }

    /** Cancels the exchange because the client has closed the connection. */
    void cancel() {
        if (!ended) {
            ended = true;
            endTransfer.run();
            onCancel.run();
        }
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

    /**
     * Writes the last message and ends the exchange. The connection accepts its next request only when the response is flushed;
     * otherwise responses would pile up for a client that does not read.
     */
    private void finish(Object lastMessage, int bytes) {
        ended = true;
        endTransfer.run();
        writer.write(lastMessage, bytes, () -> {
            if (keepAlive) {
                onEnd.run();
            } else {
                writer.close();
            }
        });
    }

    /** Converts a response to a Netty message. */
    static FullHttpResponse message(Response response, HttpVersion requestVersion, boolean keepAlive) {
        FullHttpResponse message = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                response.status(),
                Unpooled.wrappedBuffer(response.bytes().asReadOnlyByteBuffer()));
        setHeaders(message, response.contentType());
        response.headers().forEach(message.headers()::set);
        HttpUtil.setContentLength(message, response.bytes().size());
        HttpUtil.setKeepAlive(message.headers(), requestVersion, keepAlive);
        return message;
    }

    private static void setHeaders(HttpResponse message, String contentType) {
        message.headers()
                .set(HttpHeaderNames.DATE, DATE.format(Instant.now()))
                .set(HttpHeaderNames.CONTENT_TYPE, contentType)
                .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE)
                // Forbid MIME sniffing, so that browsers do not interpret user-supplied text as markup.
                .set("x-content-type-options", "nosniff");
    }
}
