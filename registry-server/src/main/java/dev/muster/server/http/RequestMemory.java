// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import dev.muster.core.Limits;
import dev.muster.memory.MemoryBudget;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayList;
import java.util.List;

/** Counts the body of a request in the budget while it arrives. Confined to the thread of its connection. */
final class RequestMemory extends ChannelInboundHandlerAdapter {
    /** The user event for a body that has found no room. Nothing further is passed on. */
    static final Object NO_ROOM = new Object();

    /** Renewals and most registrations are shorter, and are never refused here. */
    private static final int FREE_BYTES = 4 * 1024;

    private final MemoryBudget budget;
    private final List<MemoryBudget.Share> shares = new ArrayList<>(0);
    private long received;
    private long counted;
    private boolean isRefused;

    RequestMemory(MemoryBudget budget) {
        this.budget = budget;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!isRefused
                && message instanceof HttpContent content
                && !count(content.content().readableBytes())) {
            isRefused = true;
            context.fireUserEventTriggered(NO_ROOM);
        }
        if (isRefused) {
            ReferenceCountUtil.release(message);
            return;
        }
        context.fireChannelRead(message);
        if (message instanceof LastHttpContent) {
            release();
        }
    }

    /** The rest of a body that is too large is discarded, so it needs no memory. */
    private boolean count(int bytes) {
        received = Math.min(received + bytes, Limits.MAX_FRAME_BYTES);
        long missing = received - FREE_BYTES - counted;
        if (missing <= 0) {
            return true;
        }
        long taken = Math.max(missing, FREE_BYTES);
        MemoryBudget.Share share = budget.forAnswer(taken);
        if (share != null) {
            shares.add(share);
            counted += taken;
        }
        return share != null;
    }

    private void release() {
        shares.forEach(MemoryBudget.Share::close);
        shares.clear();
        received = 0;
        counted = 0;
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        release();
        context.fireChannelInactive();
    }
}
