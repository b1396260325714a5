// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Detects connections that send no request, or send one too slowly. Confined to the thread of its connection.
 */
final class RequestTimeout extends ChannelInboundHandlerAdapter {
    /** The user event for a request that does not arrive completely in time. */
    static final Object SLOW_REQUEST = new Object();

    /** The time for one request, from its first byte to its last one. */
    static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(75);

    private boolean idle;
    private @Nullable ScheduledFuture<?> timer;

    /** Starts the idle timeout while the connection waits for a request. */
    void awaitRequest(ChannelHandlerContext context) {
        idle = true;
        start(context, IDLE_TIMEOUT, () -> {
            var _ = context.close();
        });
    }

    /** Stops the timer, because a request has arrived completely. Its response may take any time. */
    void requestReceived() {
        idle = false;
        stop();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        awaitRequest(context);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (idle) {
            idle = false;
            start(context, REQUEST_TIMEOUT, () -> context.fireUserEventTriggered(SLOW_REQUEST));
        }
        context.fireChannelRead(message);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        stop();
        context.fireChannelInactive();
    }

    private void start(ChannelHandlerContext context, Duration timeout, Runnable onTimeout) {
        stop();
        timer = context.executor().schedule(onTimeout, timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void stop() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }
}
