// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import dev.muster.core.Limits;
import dev.muster.memory.MemoryBudget;
import dev.muster.memory.MemoryBudget.Share;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.util.Map;

/**
 * Charges an HTTP request to the memory budget while it arrives. When the request is complete, its exchange takes over the
 * reservation. Confined to the thread of its connection.
 */
final class RequestMemory extends ChannelInboundHandlerAdapter {
    /** The user event for a request that does not fit into the memory budget. No further messages are passed on. */
    static final Object NO_ROOM = new Object();

    /**
     * Requests up to this size are not charged to the budget. Renewals and most registrations are smaller, so they are never refused
     * here.
     */
    static final int FREE_BYTES = 8 * 1024;

    /** Estimated heap bytes per header or query parameter, without its characters. */
    private static final int ENTRY_BYTES = 128;

    private final MemoryBudget budget;
    private Share share = Share.NONE;
    private long headBytes;
    private long bodyBytes;
    private long countedBytes = FREE_BYTES;
    private boolean isRefused;

    RequestMemory(MemoryBudget budget) {
        this.budget = budget;
    }

    /** Returns the memory of the request line and the headers. The URL is kept in encoded and in decoded form. */
    static long headBytes(HttpRequest request) {
        long parameters = request.uri().chars().filter(each -> each == '&').count();
        long bytes = 2L * request.uri().length() + ENTRY_BYTES * parameters;
        for (var headers = request.headers().iteratorCharSequence(); headers.hasNext(); ) {
            Map.Entry<CharSequence, CharSequence> header = headers.next();
            bytes += (long) ENTRY_BYTES
                    + header.getKey().length()
                    + header.getValue().length();
        }
        return bytes;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!isRefused && !count(message)) {
            isRefused = true;
            context.fireUserEventTriggered(NO_ROOM);
            // Frees the parts that have arrived.
            context.pipeline().remove(RequestAggregator.class);
        }
        if (isRefused) {
            ReferenceCountUtil.release(message);
            return;
        }
        context.fireChannelRead(message);
        if (message instanceof LastHttpContent) {
            take().close();
        }
    }

    private boolean count(Object message) {
        if (message instanceof HttpRequest head) {
            headBytes = headBytes(head);
            bodyBytes = 0;
        }
        if (message instanceof HttpContent content) {
            // The rest of a body that is too large is discarded, so it needs no memory.
            bodyBytes = Math.min(bodyBytes + content.content().readableBytes(), Limits.MAX_FRAME_BYTES);
        }
        long bytes = headBytes + bodyBytes;
        if (bytes <= countedBytes) {
            return true;
        }
        // Release the earlier reservation and reserve the total instead of the difference, because the budget admits or
        // refuses a request by its whole size.
        take().close();
        Share larger = budget.forRequest(bytes);
        if (larger != null) {
            share = larger;
            countedBytes = bytes;
        }
        return larger != null;
    }

    /** Returns the share of the current request, which the caller has to close. */
    Share take() {
        Share taken = share;
        share = Share.NONE;
        countedBytes = FREE_BYTES;
        return taken;
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        take().close();
        context.fireChannelInactive();
    }
}
