// SPDX-License-Identifier: Apache-2.0
package dev.muster.memory;

import dev.muster.core.Quota;
import dev.muster.v1.Error;
import dev.muster.v1.Reason;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The memory that a node has for clients, requests, answers and caches: the part of the heap that its state leaves. It counts estimated
 * sizes, including those of buffers outside of the heap. Each refusal evicts the {@link EvictableCalls} that are overdue. Thread-safe.
 *
 * <p>A part of the budget is set aside for connections and short calls, so that large requests and answers keep nobody from connecting or
 * renewing. Answers get what the other uses leave. One answer at a time may exceed that, so a single caller gets an answer of any size.
 *
 * <p>The port of {@code http.monitoring} has its own budget of 12 MB. A node that admits no further client also refuses
 * new connections of the other nodes to its client port, so they cannot forward further calls to it. Replication has
 * its own port, and goes on.
 */
public final class MemoryBudget {
    /**
     * The time after which a call that holds a request or an unread answer is overdue. Overdue calls are evicted when the budget has to
     * refuse memory to another call.
     */
    public static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

    /** Answers up to this size have a reserve, so that a few large ones do not stop them. */
    public static final int SMALL_ANSWER_BYTES = 128 * 1024;

    /**
     * Parsed requests up to this size have a reserve, so that a few large ones do not stop them. Each single
     * registration is smaller.
     */
    public static final int SMALL_REQUEST_BYTES = 64 * 1024;

    private static final int SHORT_CALL_BYTES = 4 * 1024;

    /**
     * The memory that new clients and small requests still get while the heap is critically full, so that operators and monitoring can
     * connect.
     */
    private static final int CRITICAL_RESERVE_BYTES = 1 << 20;

    private static final int RETRY_AFTER_MILLIS = 1_000;

    /** A reservation of memory from the budget, which lasts until it is closed. Thread-safe. */
    public interface Share extends AutoCloseable {
        /** No memory. */
        Share NONE = () -> {};

        /** Gives the memory back. Further calls have no effect. */
        @Override
        void close();

        /** Returns a share that closes this one and the other. */
        default Share and(Share other) {
            return () -> {
                close();
                other.close();
            };
        }
    }

    private final long heapBytes;
    private final AtomicLong clientBytes = new AtomicLong();
    private final AtomicLong requestBytes = new AtomicLong();
    private final BoundedCache cache = new BoundedCache(this::cacheRoom);
    private final DerivedDataBudget derived =
            new DerivedDataBudget(this::derivedRoom, () -> onRefusal(BudgetCategory.CACHES));
    private final EarlierStates earlierStates;
    private final EvictableCalls holders;
    private final MemoryRefusalLog shortages;
    private volatile LongSupplier stateBytes = () -> 0;
    private volatile Pressure pressure = Pressure.NONE;
    private volatile long criticalClientLimit;

    // This object guards the following fields.

    /** The bytes of all answers except {@link #exceeding}, the one answer that may exceed the budget. */
    private long answerBytes;

    private @Nullable Answer exceeding;

    /** {@code nanos} is a monotonic clock. */
    public MemoryBudget(long heapBytes, LongSupplier nanos) {
        this.heapBytes = heapBytes;
        this.earlierStates = new EarlierStates(
                heapBytes / 4, heapBytes / 32, () -> stateBytes.getAsLong(), () -> onRefusal(BudgetCategory.ANSWERS));
        this.holders = new EvictableCalls(nanos);
        this.shortages = new MemoryRefusalLog(nanos);
    }

    /** Sets the source of the estimated state size, from which the budget is computed. */
    public void follow(LongSupplier estimatedStateBytes) {
        stateBytes = estimatedStateBytes;
    }

    /**
     * The size of the budget in bytes: three quarters of the heap, less one and a half times the size of the state, and at least a
     * sixteenth of the heap. The last quarter remains for the Raft log and the garbage collector. The state counts one and a half times,
     * because the node derives data from it.
     */
    public long capacity() {
        return Math.max(heapBytes / 16, heapBytes / 4 * 3 - stateBytes.getAsLong() / 2 * 3);
    }

    /** The memory that clients, requests and answers have now. Caches are not included. */
    public long used() {
        return used(BudgetCategory.CLIENTS) + used(BudgetCategory.REQUESTS) + used(BudgetCategory.ANSWERS);
    }

    /** The part of the budget that one use has now. */
    public synchronized long used(BudgetCategory use) {
        return switch (use) {
            case CLIENTS -> clientBytes.get();
            case REQUESTS -> requestBytes.get();
            case ANSWERS -> answerBytes + (exceeding == null ? 0 : exceeding.bytes);
            case CACHES -> cacheBytes();
        };
    }

    /**
     * The bytes of caches and derived data, without the part of the derived data for which {@link #capacity} has set
     * memory aside.
     */
    private long cacheBytes() {
        return cache.bytes() + Math.max(0, derived.bytes() - stateBytes.getAsLong() / 2);
    }

    /** The cache for the lists of the bridges. */
    public BoundedCache cache() {
        return cache;
    }

    private long cacheRoom() {
        return pressure == Pressure.NONE ? capacity() / 8 : 2L * SMALL_ANSWER_BYTES;
    }

    /** The memory account for data that is derived from the whole state: the overview of all hosts and services. */
    public DerivedDataBudget derived() {
        return derived;
    }

    private long derivedRoom() {
        long free = heapBytes / 4 * 3 - stateBytes.getAsLong() - clientBytes.get() - requestBytes.get() - cache.bytes();
        return pressure == Pressure.NONE ? Math.max(heapBytes / 16, free) : heapBytes / 128;
    }

    /** The bound for readers that hold a state while it changes. */
    public EarlierStates earlierStates() {
        return earlierStates;
    }

    /** The calls that can be evicted. */
    public EvictableCalls holders() {
        return holders;
    }

    /** The counters and the log of refused and failed allocations. */
    public MemoryRefusalLog shortages() {
        return shortages;
    }

    /** The heap of the node. */
    public long heapBytes() {
        return heapBytes;
    }

    /** Takes memory for a connection, a stream, a watch or a waiter. Returns null if there is no room. */
    public @Nullable Share forClient(long bytes) {
        long sixteenth = capacity() / 16;
        long limit = Math.min(12 * sixteenth, 15 * sixteenth - requestBytes.get());
        return take(
                BudgetCategory.CLIENTS,
                clientBytes,
                bytes,
                pressure == Pressure.CRITICAL ? Math.min(limit, criticalClientLimit) : limit);
    }

    /**
     * Takes memory for a short call or a renewal. Their limit is higher than that for new clients, so they still succeed when no further
     * client is admitted. Returns null if there is no room.
     */
    public @Nullable Share forCall(long bytes) {
        return take(BudgetCategory.CLIENTS, clientBytes, bytes, capacity() - requestBytes.get());
    }

    /**
     * Takes memory for a request, without adding it to the {@link EvictableCalls}. The caller has to limit how long it holds the memory.
     * Returns null if there is no room.
     */
    public @Nullable Share forRequest(long bytes) {
        return bytes <= SHORT_CALL_BYTES
                ? forCall(bytes)
                : take(BudgetCategory.REQUESTS, requestBytes, bytes, requestRoom(bytes));
    }

    /** Takes memory for a request, and adds it to the {@link EvictableCalls}. Returns null if there is no room. */
    public @Nullable Share forRequest(long bytes, Runnable evict) {
        Share share = forRequest(bytes);
        return share == null || bytes <= SHORT_CALL_BYTES ? share : share.and(holders.add(bytes, evict));
    }

    /**
     * Like {@link #forRequest(long, Runnable)} for a frame of a session. Frames also carry renewals, so they keep some
     * room while the circuit breaker is open.
     */
    public @Nullable Share forFrame(long bytes, Runnable evict) {
        if (pressure == Pressure.NONE || bytes <= SHORT_CALL_BYTES) {
            return forRequest(bytes, evict);
        }
        Share share = take(BudgetCategory.REQUESTS, requestBytes, bytes, Math.max(requestRoom(bytes), heapBytes / 32));
        return share == null ? null : share.and(holders.add(bytes, evict));
    }

    /**
     * Returns how many bytes all requests together may use if a request of this size is to be admitted. Large requests get at most half
     * of the budget. They leave room for small requests, and small requests leave room for connections.
     */
    private long requestRoom(long bytes) {
        long sixteenth = capacity() / 16;
        if (bytes <= SMALL_REQUEST_BYTES) {
            long limit = Math.min(9 * sixteenth, 14 * sixteenth - clientBytes.get());
            return pressure == Pressure.CRITICAL ? Math.min(limit, CRITICAL_RESERVE_BYTES) : limit;
        }
        long free = 13 * sixteenth - clientBytes.get() - Math.min(cacheBytes(), 8 * sixteenth);
        return pressure == Pressure.NONE ? Math.min(8 * sixteenth, Math.max(sixteenth, free)) : 0;
    }

    /**
     * Whether the memory for requests is running low. Callers should then slow down the clients that allow it, before any request has to
     * be refused.
     */
    public boolean isTight() {
        long requests = requestBytes.get();
        return pressure != Pressure.NONE
                || requests > capacity() / 4
                || clientBytes.get() + requests + cacheBytes() > capacity() / 2;
    }

    private @Nullable Share take(BudgetCategory use, AtomicLong used, long bytes, long limit) {
        if (used.addAndGet(bytes) > limit) {
            used.addAndGet(-bytes);
            onRefusal(use);
            return null;
        }
        AtomicLong held = new AtomicLong(bytes);
        return () -> used.addAndGet(-held.getAndSet(0));
    }

    /**
     * Takes memory for an answer, without adding it to the {@link EvictableCalls}. The caller has to limit how long it holds the memory.
     * Returns null if there is no room.
     */
    public @Nullable Share forAnswer(long bytes) {
        Answer answer = new Answer(bytes);
        if (add(answer, false)) {
            return answer;
        }
        onRefusal(BudgetCategory.ANSWERS);
        return null;
    }

    /** Takes memory for an answer, and adds it to the {@link EvictableCalls}. Returns null if there is no room. */
    public @Nullable Share forAnswer(long bytes, Runnable evict) {
        Share share = forAnswer(bytes);
        return share == null ? null : share.and(holders.add(bytes, evict));
    }

    /** Like {@link #forAnswer(long)} for memory that cannot be refused, such as the result of a write. */
    public Share force(long bytes) {
        Answer answer = new Answer(bytes);
        if (!add(answer, true)) {
            holders.evictOverdue();
        }
        return answer;
    }

    /** Like {@link #forAnswer(long, Runnable)} for memory that cannot be refused. */
    public Share force(long bytes, Runnable evict) {
        return force(bytes).and(holders.add(bytes, evict));
    }

    /** Whether an answer of this size would be admitted now. */
    public boolean hasRoomFor(long bytes) {
        try (Share share = forAnswer(bytes)) {
            return share != null;
        }
    }

    /** Charges the answer if it fits, may exceed the budget, or is forced. Returns whether there was room. */
    private synchronized boolean add(Answer answer, boolean isForced) {
        long capacity = capacity();
        boolean isSmall = answer.bytes <= SMALL_ANSWER_BYTES;
        boolean isAllowed = isSmall || pressure == Pressure.NONE;
        long left = Math.max(capacity / 8, capacity - clientBytes.get() - requestBytes.get() - cacheBytes());
        boolean fits = isAllowed && answerBytes + answer.bytes <= (isSmall ? left : left - capacity / 16);
        if (!fits && isAllowed && exceeding == null && !isSmall) {
            exceeding = answer;
            return true;
        }
        if (fits || isForced) {
            answerBytes += answer.bytes;
        }
        return fits;
    }

    private void onRefusal(BudgetCategory use) {
        shortages.onRefusal(use, this::describe);
        holders.evictOverdue();
    }

    /** A sentence for the status of the node, if it has refused or delayed a call for lack of memory within the last minute. */
    public Optional<String> warning() {
        return shortages.hasRefusedLately()
                ? Optional.of("it has refused or delayed calls for lack of memory within the last minute: " + describe()
                        + "; its log names the callers that it evicts; stop those programs, or raise MUSTER_HEAP")
                : Optional.empty();
    }

    private String describe() {
        return Stream.of(BudgetCategory.values())
                .map(use -> use.label() + " have " + Quota.text(used(use)))
                .collect(Collectors.joining(
                        ", ",
                        "of a budget of " + Quota.text(capacity()) + ", ",
                        pressure == Pressure.NONE ? "" : ", and the memory circuit breaker is open"));
    }

    Pressure pressure() {
        return pressure;
    }

    /**
     * Sets the memory pressure that the circuit breaker has measured, and empties the cache whenever it changes. The cache is also
     * emptied when the pressure ends, because entries from that time may mark a list as too long for the reduced cache.
     */
    void setPressure(Pressure measured) {
        if (pressure != measured) {
            criticalClientLimit = clientBytes.get() + CRITICAL_RESERVE_BYTES;
            pressure = measured;
            cache.clear();
            earlierStates.refuseLarge(measured != Pressure.NONE);
        }
    }

    /**
     * Sheds load: drops derived data, ends large readers, and evicts calls that total this many bytes. All three
     * happen, because no estimate is trusted to suffice.
     */
    void shed(long bytes) {
        derived.drop();
        earlierStates.endLarge();
        holders.evictLargest(bytes);
    }

    /** Returns the error for a reservation that was refused. {@code what} names the purpose of the memory, such as "a further watch". */
    public Error refusal(String what) {
        String why = pressure == Pressure.NONE
                ? "its budget of " + capacity() + " bytes for clients and answers is used up"
                : "its memory is nearly full, so its circuit breaker is open";
        return Error.newBuilder()
                .setReason(Reason.REASON_LIMIT)
                .setMessage("this node has no memory for " + what + " now: " + why
                        + "; try again, use another node, or give this one a larger heap")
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
        private boolean isClosed;

        Answer(long bytes) {
            this.bytes = bytes;
        }

        @Override
        public void close() {
            synchronized (MemoryBudget.this) {
                if (isClosed) {
                    return;
                }
                isClosed = true;
                if (equals(exceeding)) {
                    exceeding = null;
                } else {
                    answerBytes -= bytes;
                }
            }
        }
    }
}
