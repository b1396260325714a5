// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.session;

import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.client.internal.mapping.MessageMapper;
import dev.muster.client.internal.mapping.RetryRule;
import dev.muster.encoded.v1.EncodedLookupResult;
import dev.muster.encoded.v1.EncodedReply;
import dev.muster.v1.ClientFrame;
import dev.muster.v1.Error;
import dev.muster.v1.Request;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lookups that share the stream of a session with its writes. Many fit in one frame, and separate calls would cost
 * several times as much.
 *
 * <p>If the stream ends, the node cannot answer, or an answer takes too long, the lookup continues as a separate call
 * to any node. Confined to the event loop.
 */
final class SessionReads {
    /** The maximum number of lookups that are sent and not answered. */
    static final int MAX_UNANSWERED = 4096;

    static final int MAX_FRAME_LOOKUPS = 512;

    /**
     * The maximum size of a lookup result on the session's stream. A larger list is fetched from the home node in a separate call,
     * so that it is not forwarded and delays no keep-alive.
     */
    private static final int MAX_RESULT_BYTES = 1 << 20;

    private final EventLoop loop;
    private final Duration timeout;
    private final Consumer<PendingRead> fallback;
    private final ArrayDeque<PendingRead> outbox = new ArrayDeque<>();
    /** The unanswered lookups by correlation id, in the order of sending. Lookups have negative ids, writes have positive ones. */
    private final Map<Long, PendingRead> sent = new LinkedHashMap<>();

    private long lastCorrelation;
    private EventLoop.@Nullable Timer timer;

    /**
     * {@code fallback} receives lookups without an answer after {@code timeout}, and others that the stream cannot
     * answer.
     */
    SessionReads(EventLoop loop, Duration timeout, Consumer<PendingRead> fallback) {
        this.loop = loop;
        this.timeout = timeout;
        this.fallback = fallback;
    }

    void add(PendingRead read) {
        read.start(loop.nanoTime());
        outbox.add(read);
        if (timer == null) {
            scheduleTimeout(read);
        }
    }

    /** Adds as many waiting lookups to the frame as allowed. */
    void fill(ClientFrame.Builder frame) {
        for (int count = 0; count < MAX_FRAME_LOOKUPS && sent.size() < MAX_UNANSWERED && !outbox.isEmpty(); count++) {
            PendingRead read = outbox.remove();
            sent.put(--lastCorrelation, read);
            frame.addRequests(Request.newBuilder()
                    .setCorrelation(lastCorrelation)
                    .setMaxResultBytes(MAX_RESULT_BYTES)
                    .setLookup(read.request()));
        }
    }

    /** Returns whether every sent lookup is answered. */
    boolean isAllAnswered() {
        return sent.isEmpty();
    }

    static boolean isLookupReply(EncodedReply reply) {
        return reply.getCorrelation() < 0;
    }

    void replyReceived(EncodedReply reply) {
        PendingRead read = sent.remove(reply.getCorrelation());
        if (read == null) {
            return;
        }
        EncodedLookupResult result = MessageMapper.lookupResult(reply);
        Error error = result.getError();
        if (!result.hasError()) {
            read.answer().complete(result.getLookup());
        } else if (RetryRule.READ.isRetryable(error.getReason()) || error.getRetryAfterMillis() > 0) {
            fallback.accept(read);
        } else {
            read.answer().completeExceptionally(ErrorMapper.exception(error));
        }
    }

    /** Passes all lookups to the fallback, because the stream has ended. */
    void redirectAll() {
        List<PendingRead> all = removeAll();
        all.forEach(fallback);
    }

    /** Fails all lookups, because the client is closed. */
    void close() {
        removeAll()
                .forEach(read -> read.answer()
                        .completeExceptionally(
                                ErrorMapper.unavailable("the client was closed before the registry answered")));
    }

    private List<PendingRead> removeAll() {
        List<PendingRead> all = new ArrayList<>(sent.values());
        all.addAll(outbox);
        sent.clear();
        outbox.clear();
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        return all;
    }

    private void scheduleTimeout(PendingRead oldest) {
        long remaining = timeout.toNanos() - oldest.elapsedNanos(loop.nanoTime());
        timer = loop.schedule(Duration.ofNanos(Math.max(1, remaining)), this::redirectExpired);
    }

    private void redirectExpired() {
        timer = null;
        List<PendingRead> expired = removeExpired(sent.values());
        // A stream that accepts no more frames must not delay unsent lookups either.
        expired.addAll(removeExpired(outbox));
        expired.forEach(fallback);
    }

    /** Removes and returns the expired lookups. The collection is ordered by start time. */
    private List<PendingRead> removeExpired(Collection<PendingRead> oldestFirst) {
        List<PendingRead> expired = new ArrayList<>();
        Iterator<PendingRead> each = oldestFirst.iterator();
        while (each.hasNext()) {
            PendingRead oldest = each.next();
            if (oldest.elapsedNanos(loop.nanoTime()) < timeout.toNanos()) {
                if (timer == null) {
                    scheduleTimeout(oldest);
                }
                break;
            }
            each.remove();
            expired.add(oldest);
        }
        return expired;
    }
}
