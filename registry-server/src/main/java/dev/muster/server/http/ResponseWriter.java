// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import dev.muster.memory.MemoryBudget;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Writes to a connection, and closes it if the client does not read. Such a client holds buffers, and the state from which its answer
 * comes. Confined to the thread of the connection.
 *
 * <p>The client may keep the node waiting for {@link MemoryBudget#STALL_TIMEOUT}. It regains that time in proportion to the bytes that
 * it reads, so a client that reads only a byte now and then is disconnected, too.
 */
final class ResponseWriter {
    /** The read rate at which a client is never disconnected. */
    static final int MIN_BYTES_PER_SECOND = 50_000;

    private static final long STALL_TIMEOUT_NANOS = MemoryBudget.STALL_TIMEOUT.toNanos();

    private final Channel channel;
    private final MemoryBudget budget;
    private long remainingNanos = STALL_TIMEOUT_NANOS;

    ResponseWriter(Channel channel, MemoryBudget budget) {
        this.channel = channel;
        this.budget = budget;
    }

    /** Writes a message with a content of this size. {@code whenSent} runs when the system has taken all of it. */
    void write(Object message, int bytes, Runnable whenSent) {
        ChannelFuture written = channel.writeAndFlush(message);
        if (!written.isDone()) {
            await(written, bytes);
        }
        written.addListener(done -> {
            if (done.isSuccess()) {
                long earned = TimeUnit.SECONDS.toNanos(bytes) / MIN_BYTES_PER_SECOND;
                remainingNanos = Math.min(STALL_TIMEOUT_NANOS, remainingNanos + earned);
                whenSent.run();
            } else {
                budget.shortages().onFailure(done.cause());
                close();
            }
        });
    }

    private void await(ChannelFuture written, int bytes) {
        MemoryBudget.Share share = budget.force(bytes).and(budget.holders().addWithoutTimeout(bytes, this::close));
        ScheduledFuture<?> timer = channel.eventLoop().schedule(this::close, remainingNanos, TimeUnit.NANOSECONDS);
        written.addListener(done -> {
            remainingNanos = timer.getDelay(TimeUnit.NANOSECONDS);
            timer.cancel(false);
            share.close();
        });
    }

    void close() {
        var _ = channel.close();
    }
}
