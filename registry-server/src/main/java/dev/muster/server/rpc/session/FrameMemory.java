// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.session;

import com.google.protobuf.ByteString;
import dev.muster.encoded.v1.EncodedClientFrame;
import dev.muster.memory.MemoryBudget;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.rpc.service.ParsedSize;
import dev.muster.v1.ClientFrame;
import dev.muster.v1.Reason;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Function;

/**
 * Counts the request frames of a session in the {@link MemoryBudget}, from before they are parsed until their requests
 * are answered. Replies are sent nearly in the order of their requests, so they are not matched to frames: a frame is
 * released when the total number of sent replies covers it and all earlier frames. Thread-safe.
 */
final class FrameMemory {
    /** Estimated heap bytes per request for its command or waiting read, and its reply. */
    private static final int REPLY_BYTES = 384;

    /**
     * A session whose unanswered frames take at most this many bytes is never throttled, so that a waiting read does
     * not delay the renewals of its lease.
     */
    private static final int UNTHROTTLED_BYTES = 256 * 1024;

    /** The memory of a frame. It is released when the total number of sent replies reaches {@code untilReplies}. */
    private record Held(MemoryBudget.Share share, long bytes, long untilReplies) {}

    private final MemoryBudget budget;
    private final Runnable evict;

    // This object guards the following fields.

    private final Queue<Held> frames = new ArrayDeque<>(1);
    private long bytes;
    private long expectedReplies;
    private long sentReplies;
    private boolean isClosed;

    /** {@code evict} ends the stream, and then closes this object. */
    FrameMemory(MemoryBudget budget, Runnable evict) {
        this.budget = budget;
        this.evict = evict;
    }

    /**
     * Parses a frame if there is room for it.
     *
     * @throws ReplicaException with UNAVAILABLE otherwise, after which a client sends its requests again
     */
    EncodedClientFrame admit(ByteString encoded, Function<ByteString, EncodedClientFrame> parser) {
        long parsedBytes = ParsedSize.of(ClientFrame.getDescriptor(), encoded);
        EncodedClientFrame frame;
        MemoryBudget.Share parsing = take(parsedBytes);
        try (parsing) {
            frame = parser.apply(encoded);
        }
        int replies = frame.getRequestsCount() + (frame.getKeepAlive() || frame.getLeasesCount() > 0 ? 1 : 0);
        if (replies > 0) {
            hold(parsedBytes + (long) REPLY_BYTES * replies, replies);
        }
        return frame;
    }

    private synchronized void hold(long frameBytes, int replies) {
        if (!isClosed) {
            frames.add(new Held(take(frameBytes), frameBytes, expectedReplies + replies));
            expectedReplies += replies;
            bytes += frameBytes;
        }
    }

    private MemoryBudget.Share take(long needed) {
        MemoryBudget.Share share = budget.forFrame(needed, evict);
        if (share == null) {
            throw ReplicaException.of(
                    Reason.REASON_UNAVAILABLE, budget.requestRefusal(needed).getMessage());
        }
        return share;
    }

    synchronized void onSent(int replies) {
        sentReplies += replies;
        while (!frames.isEmpty() && frames.element().untilReplies() <= sentReplies) {
            Held answered = frames.remove();
            answered.share().close();
            bytes -= answered.bytes();
        }
    }

    /** Whether the next frame has to wait for replies. */
    synchronized boolean throttles() {
        return bytes > UNTHROTTLED_BYTES && budget.isTight();
    }

    synchronized void close() {
        isClosed = true;
        frames.forEach(frame -> frame.share().close());
        frames.clear();
    }
}
