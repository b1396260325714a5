// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.tls;

import dev.muster.server.credential.ExpiryWatch;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection when the certificate of its client expires, and logs a refused handshake. The guard directly
 * follows the handler for TLS, so it covers all protocols and the calls that this node has forwarded.
 *
 * <p>The guard sends no error: the client may have a renewed certificate, and would take an error as final. Shortly
 * before the expiry, the connection is drained, so that the close interrupts no short call. Confined to the thread of
 * the connection.
 *
 * <p>The drain begins 10 s before the expiry, with GOAWAY or {@code Connection: close}. Streams and long polls end at
 * the expiry, and no TLS session of that certificate is resumed. A running command prints a warning.
 */
public final class CertificateGuard extends ChannelInboundHandlerAdapter {
    /**
     * How long before the expiry a connection is drained. The first value suffices for a unary call. The second applies
     * to a client that reconnects with the same certificate.
     */
    private static final List<Duration> DRAIN_TIMES = List.of(Duration.ofSeconds(10), Duration.ofSeconds(2));

    /**
     * The maximum delay of a timer, because timers ignore steps of the wall clock. Each timer also reports the
     * certificate as in use.
     */
    private static final long MAX_TIMER_MILLIS = ExpiryWatch.INTERVAL.toMillis();

    private final TlsPort port;
    private final Runnable drain;
    private PeerCertificate certificate = PeerCertificate.NONE;
    private long drainMillis = Long.MAX_VALUE;
    private @Nullable SocketAddress client;
    private @Nullable ScheduledFuture<?> timer;
    private boolean isDraining;
    private boolean isClosed;

    /** {@code drain} tells the client to send further calls on a new connection. */
    CertificateGuard(TlsPort port, Runnable drain) {
        this.port = port;
        this.drain = drain;
    }

    /** Whether the client should send its next request on a new connection. */
    public static boolean isDraining(Channel connection) {
        CertificateGuard guard = connection.pipeline().get(CertificateGuard.class);
        return guard != null && guard.isDraining;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        client = context.channel().remoteAddress();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            if (handshake.isSuccess()) {
                onHandshake(context);
            } else {
                port.log().onHandshakeFailure(client, handshake.cause());
            }
        }
        if (!isClosed) {
            context.fireUserEventTriggered(event);
        }
    }

    private void onHandshake(ChannelHandlerContext context) {
        certificate = PeerCertificate.of(
                context.pipeline().get(SslHandler.class).engine().getSession());
        if (certificate.isPresent()) {
            long now = port.clock().millis();
            drainMillis = DRAIN_TIMES.stream()
                    .map(time -> certificate.expiryMillis() - time.toMillis())
                    .filter(start -> start > now)
                    .findFirst()
                    .orElse(certificate.expiryMillis());
            port.context().endResumptionAt(drainMillis);
            checkRepeatedly(context);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        check(context);
        if (isClosed) {
            ReferenceCountUtil.release(message);
        } else {
            context.fireChannelRead(message);
        }
    }

    private void checkRepeatedly(ChannelHandlerContext context) {
        check(context);
        if (!isClosed) {
            port.clients().accept(certificate, clientAddress());
            long delay = (isDraining ? certificate.expiryMillis() : drainMillis)
                    + 1
                    - port.clock().millis();
            timer = context.executor()
                    .schedule(() -> checkRepeatedly(context), Math.min(delay, MAX_TIMER_MILLIS), TimeUnit.MILLISECONDS);
        }
    }

    private String clientAddress() {
        return client instanceof InetSocketAddress inet && inet.getAddress() != null
                ? inet.getAddress().getHostAddress()
                : "unknown";
    }

    private void check(ChannelHandlerContext context) {
        long now = port.clock().millis();
        if (isClosed || now <= drainMillis) {
            return;
        }
        if (certificate.isExpiredAt(now)) {
            isClosed = true;
            port.log().onExpiry(client, certificate);
            // Closes below the TLS handler, because Java clients take any TLS error as proof that a request was not
            // sent.
            var _ = context.pipeline().context(SslHandler.class).close();
        } else if (!isDraining) {
            isDraining = true;
            drain.run();
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        isClosed = true;
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
