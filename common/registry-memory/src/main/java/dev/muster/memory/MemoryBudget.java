// SPDX-License-Identifier: Apache-2.0
package dev.muster.memory;

import dev.muster.v1.Error;
import dev.muster.v1.Reason;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory that a node has for clients, answers and caches: the part of the heap that its state leaves. It counts estimates, and
 * buffers outside of the heap, too. What was admitted stays when the budget shrinks; only new demands are refused. Thread-safe.
 *
 * <p>Clients have their own part, so that large answers keep nobody from connecting or renewing. Answers get what clients and caches
 * leave. One answer at a time may exceed that, so a single caller gets an answer of any size.
 */
public final class MemoryBudget {
    /** After this time an answer that the client has not taken is ended, if another one needs the memory. */
    public static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

    /** Answers up to this size have a reserve, so that a few large ones do not stop them. */
    public static final int SMALL_ANSWER_BYTES = 128 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(MemoryBudget.class);
    private static final int SMALL_REQUEST_BYTES = 4 * 1024;
    private static final int RETRY_AFTER_MILLIS = 1_000;
    private static final long WARNING_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    /** Memory that is in use. Thread-safe. */
    public interface Share extends AutoCloseable {
        /** Gives the memory back. Further calls have no effect. */
        @Override
        void close();
    }

    private final long heapBytes;
    private final LongSupplier nanos;
    private final AtomicLong clientBytes = new AtomicLong();

    /** A part of {@link #clientBytes}. */
    private final AtomicLong largeRequestBytes = new AtomicLong();

    private final BoundedCache cache = new BoundedCache(() -> capacity() / 8);
    private final EarlierStates earlierStates;
    private volatile LongSupplier stateBytes = () -> 0;

    // This object guards the following fields.

    /** The answers that can be ended, the oldest one first. */
    private final Set<Answer> answers = new LinkedHashSet<>();

    /** Without the answer that exceeds the budget. */
    private long answerBytes;

    private @Nullable Answer exceeding;
    private long nextWarning;

    /** {@code nanos} is a monotonic clock. */
    public MemoryBudget(long heapBytes, LongSupplier nanos) {
        this.heapBytes = heapBytes;
        this.nanos = nanos;
        this.earlierStates = new EarlierStates(heapBytes / 4, heapBytes / 32, () -> stateBytes.getAsLong());
        this.nextWarning = nanos.getAsLong();
    }

    /** From now on the budget follows this size of the state. */
    public void follow(LongSupplier estimatedStateBytes) {
        stateBytes = estimatedStateBytes;
    }

    /**
     * The size of the budget. A quarter of the heap remains for the log and the garbage collector. The state counts one and a half
     * times, because the node derives indexes from it, and because readers hold parts of earlier states.
     */
    public long capacity() {
        return Math.max(heapBytes / 16, heapBytes / 4 * 3 - stateBytes.getAsLong() / 2 * 3);
    }

    /** The memory that clients and answers have now. Caches are not included. */
    public synchronized long used() {
        return clientBytes.get() + answerBytes + (exceeding == null ? 0 : exceeding.bytes);
    }

    /** The one cache of the node, which has an eighth of the budget. */
    public BoundedCache cache() {
        return cache;
    }

    /** The bound for readers that hold a state while it changes. */
    public EarlierStates earlierStates() {
        return earlierStates;
    }

    /** The heap of the node. */
    public long heapBytes() {
        return heapBytes;
    }

    /** Takes memory for something that stays: a connection, a stream, a watch or a waiter. Returns null if there is no room. */
    public @Nullable Share forClient(long bytes) {
        return take(clientBytes, bytes, capacity() / 4 * 3);
    }

    /** Takes memory for a short call or a renewal. These go on when no further client is admitted. Returns null if there is no room. */
    public @Nullable Share forCall(long bytes) {
        return take(clientBytes, bytes, capacity());
    }

    /**
     * Takes memory for a parsed request. Large requests have at most half of the budget, and leave room for short calls. Returns null if
     * there is no room.
     */
    public @Nullable Share forRequest(long bytes) {
        if (bytes <= SMALL_REQUEST_BYTES) {
            return forCall(bytes);
        }
        Share ofRequests = take(largeRequestBytes, bytes, capacity() / 2);
        if (ofRequests == null) {
            return null;
        }
        Share ofAll = take(clientBytes, bytes, capacity() / 8 * 7);
        if (ofAll == null) {
            ofRequests.close();
            return null;
        }
        return () -> {
            ofRequests.close();
            ofAll.close();
        };
    }

    /** Whether the room for requests runs short. A client that can be slowed down should be, before any is refused. */
    public boolean isTight() {
        return largeRequestBytes.get() > capacity() / 4 || clientBytes.get() > capacity() / 2;
    }

    private @Nullable Share take(AtomicLong used, long bytes, long limit) {
        if (used.addAndGet(bytes) > limit) {
            used.addAndGet(-bytes);
            warn("clients");
            return null;
        }
        AtomicLong held = new AtomicLong(bytes);
        return () -> used.addAndGet(-held.getAndSet(0));
    }

    /** Takes memory for an answer whose owner limits the time itself. Returns null if there is no room. */
    public @Nullable Share forAnswer(long bytes) {
        return forAnswer(bytes, () -> {});
    }

    /**
     * Takes memory for an answer. Returns null if there is no room.
     *
     * @param end has to end the answer. Runs at most once, on any thread, when a demand finds no room after {@link #STALL_TIMEOUT}
     */
    public @Nullable Share forAnswer(long bytes, Runnable end) {
        Answer answer = new Answer(bytes, end);
        if (add(answer, false)) {
            return answer;
        }
        endOverdue();
        return null;
    }

    /** Like {@link #forAnswer(long, Runnable)} for an answer that cannot be refused, such as the result of a write. */
    public Share force(long bytes, Runnable end) {
        Answer answer = new Answer(bytes, end);
        if (!add(answer, true)) {
            endOverdue();
        }
        return answer;
    }

    /** Whether an answer of this size would be admitted now. */
    public boolean hasRoomFor(long bytes) {
        try (Share share = forAnswer(bytes)) {
            return share != null;
        }
    }

    /** Returns whether there was room. */
    private synchronized boolean add(Answer answer, boolean isForced) {
        long capacity = capacity();
        boolean isSmall = answer.bytes <= SMALL_ANSWER_BYTES;
        long left = Math.max(capacity / 8, capacity - clientBytes.get() - cache.bytes());
        boolean fits = answerBytes + answer.bytes <= (isSmall ? left : left - capacity / 16);
        if (!fits && exceeding == null && !isSmall) {
            exceeding = answer;
            answers.add(answer);
            return true;
        }
        if (fits || isForced) {
            answerBytes += answer.bytes;
            answers.add(answer);
        }
        return fits;
    }

    private void endOverdue() {
        warn("answers");
        takeOverdue().forEach(answer -> answer.end.run());
    }

    private synchronized List<Answer> takeOverdue() {
        long now = nanos.getAsLong();
        List<Answer> overdue = answers.stream()
                .takeWhile(answer -> now - answer.since >= STALL_TIMEOUT.toNanos())
                .toList();
        overdue.forEach(answers::remove);
        return overdue;
    }

    /** A refused connection gets no error, so the log has to tell. */
    private synchronized void warn(String use) {
        long now = nanos.getAsLong();
        if (now - nextWarning >= 0) {
            nextWarning = now + WARNING_INTERVAL_NANOS;
            LOG.warn(
                    "the memory for {} is used up, so further ones wait or are refused: the budget is {} bytes, clients have {}, and answers {};"
                            + " if this lasts, raise MUSTER_HEAP",
                    use,
                    capacity(),
                    clientBytes.get(),
                    used() - clientBytes.get());
        }
    }

    /** Returns the error for a demand that has found no room. {@code what} names it, such as "a further watch". */
    public Error refusal(String what) {
        return Error.newBuilder()
                .setReason(Reason.REASON_LIMIT)
                .setMessage(
                        "this node has no memory for " + what + " now: its budget of " + capacity()
                                + " bytes for clients and answers is used up; try again, use another node, or give this one a larger heap")
                .setRetryAfterMillis(RETRY_AFTER_MILLIS)
                .setTryAnotherNode(true)
                .build();
    }

    /** Returns the error for an answer of this size that has found no room. */
    public Error refusal(long answerSize) {
        return refusal("an answer of " + answerSize + " bytes");
    }

    /** Returns the error for a request that has found no room, and would take so many bytes when it is parsed. */
    public Error requestRefusal(long parsedBytes) {
        return refusal("a request that takes up to " + parsedBytes + " bytes when it is parsed");
    }

    private final class Answer implements Share {
        private final long bytes;
        private final Runnable end;
        private final long since = nanos.getAsLong();
        private boolean isClosed;

        Answer(long bytes, Runnable end) {
            this.bytes = bytes;
            this.end = end;
        }

        @Override
        public void close() {
            synchronized (MemoryBudget.this) {
                if (isClosed) {
                    return;
                }
                isClosed = true;
                answers.remove(this);
                if (equals(exceeding)) {
                    exceeding = null;
                } else {
                    answerBytes -= bytes;
                }
            }
        }
    }
}
