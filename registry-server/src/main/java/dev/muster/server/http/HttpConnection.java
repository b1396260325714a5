// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import dev.muster.memory.MemoryBudget;
import dev.muster.server.rpc.access.LocalCaller;
import dev.muster.server.tls.CertificateGuard;
import dev.muster.server.tls.PeerCertificate;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the requests of one connection to the router, one after the other. A client that sends the next request before it has
 * received the response has to send it again on another connection. Confined to the thread of the connection.
 */
final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);

    private static final String IDEMPOTENCY_KEY = "idempotency-key";
    private static final int DISCARD_SECONDS = 5;

    private final OriginCheck hosts;
    private final Router router;
    private final RequestTimeout timeout;
    private final RequestMemory memory;
    private final ChunkedResponseSender transfers;
    private @Nullable Exchange current;
    private MemoryBudget.Share currentShare = MemoryBudget.Share.NONE;
    private boolean refused;

    HttpConnection(
            OriginCheck hosts,
            Router router,
            RequestTimeout timeout,
            RequestMemory memory,
            ChunkedResponseSender transfers) {
        this.transfers = transfers;
        this.hosts = hosts;
        this.router = router;
        this.timeout = timeout;
        this.memory = memory;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        if (refused) {
            return;
        }
        if (current != null) {
            current.closeConnection();
            return;
        }
        timeout.requestReceived();
        if (request.decoderResult().isFailure()) {
            refuse(context, problem(request.decoderResult().cause()));
            return;
        }
        RequestTarget.normalize(request);
        if (CertificateGuard.isDraining(context.channel())) {
            HttpUtil.setKeepAlive(request, false);
        }
        SslHandler tls = context.pipeline().get(SslHandler.class);
        Exchange exchange = new Exchange(
                context.channel(), request, caller(context, request, tls), transfers, () -> finished(context));
        current = exchange;
        currentShare = memory.take().and(evictable(context, request));
        try {
            exchange.checkTarget();
            Optional<Response> refusal = MonitoringRoutes.isProbe(exchange.rawPath())
                    ? Optional.empty()
                    : hosts.refusal(request, tls != null).or(() -> RequestBody.refusal(request.headers()));
            refusal.ifPresentOrElse(exchange::respond, () -> router.handle(exchange));
        } catch (RuntimeException failure) {
            exchange.fail(failure);
        } finally {
            exchange.dropBody();
        }
    }

    /**
     * Lets the memory budget reclaim the memory of a large request by closing its connection. Closing is safe at any stage of the
     * exchange, because the client can conclude from it only that the outcome of a write is unknown.
     */
    private MemoryBudget.Share evictable(ChannelHandlerContext context, FullHttpRequest request) {
        long bytes = RequestMemory.headBytes(request) + request.content().readableBytes();
        return bytes <= RequestMemory.FREE_BYTES
                ? MemoryBudget.Share.NONE
                : transfers.budget().holders().add(bytes, () -> {
                    transfers.budget().shortages().onEviction(context.channel().remoteAddress());
                    var _ = context.close();
                });
    }

    private static LocalCaller caller(
            ChannelHandlerContext context, FullHttpRequest request, @Nullable SslHandler tls) {
        String address = context.channel().remoteAddress() instanceof InetSocketAddress remote
                ? remote.getAddress().getHostAddress()
                : "unknown";
        return new LocalCaller(
                address,
                tls == null ? "" : PeerCertificate.of(tls.engine().getSession()).name(),
                request.headers().get(HttpHeaderNames.AUTHORIZATION),
                request.headers().get(IDEMPOTENCY_KEY));
    }

    private static Response problem(Throwable cause) {
        return cause instanceof TooLongFrameException
                ? ErrorBody.of(
                        HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE,
                        "the request line or the headers are too long (expected: at most " + HttpPort.MAX_LINE_BYTES
                                + " and " + HttpPort.MAX_HEADER_BYTES + " bytes)")
                : ErrorBody.of(HttpResponseStatus.BAD_REQUEST, "not a valid HTTP request");
    }

    /**
     * Answers a request that has not arrived completely. Discards the rest of it for some seconds: if the connection were closed
     * at once, the system of a client that still sends would drop the response (RFC 9112, section 9.6).
     */
    private void refuse(ChannelHandlerContext context, Response response) {
        if (current != null) {
            current.closeConnection();
            return;
        }
        refused = true;
        timeout.requestReceived();
        context.writeAndFlush(Exchange.message(response, HttpVersion.HTTP_1_1, false))
                .addListener(sent -> closeLater(context));
    }

    private static void closeLater(ChannelHandlerContext context) {
        if (context.channel() instanceof DuplexChannel connection) {
            var _ = connection.shutdownOutput();
        }
        Runnable close = () -> {
            var _ = context.close();
        };
        var _ = context.executor().schedule(close, DISCARD_SECONDS, TimeUnit.SECONDS);
    }

    private void finished(ChannelHandlerContext context) {
        current = null;
        currentShare.close();
        timeout.awaitRequest(context);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Justification: the events are marker objects.
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event == RequestAggregator.TOO_LARGE) {
            refuse(context, RequestAggregator.tooLarge());
        } else if (event == RequestMemory.NO_ROOM) {
            refuse(context, ErrorBody.of(transfers.budget().refusal("this request")));
        } else if (event == RequestTimeout.SLOW_REQUEST) {
            refuse(
                    context,
                    ErrorBody.of(
                            HttpResponseStatus.REQUEST_TIMEOUT,
                            "the request did not arrive within " + RequestTimeout.REQUEST_TIMEOUT.toSeconds()
                                    + " s; nothing was executed"));
        } else {
            super.userEventTriggered(context, event);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        if (current != null) {
            current.cancel();
        }
        currentShare.close();
        super.channelInactive(context);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.debug("an HTTP connection has failed", cause);
        transfers.budget().shortages().onFailure(cause);
        var _ = context.close();
    }
}
