// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.session;

import dev.muster.client.MusterException;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.v1.DeregisterRequest;
import dev.muster.v1.Request;
import dev.muster.v1.Result;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A write of a session that waits for its answer. The request is encoded when the write receives its sequence number, and is identical
 * in every retransmission. Confined to the event loop, except for {@link #answer}.
 */
public final class PendingWrite {
    /**
     * Creates the request of a filler, a write that only uses up a sequence number. It is an empty deregistration, which every registry
     * refuses, storing the refusal as the outcome for that number.
     */
    private static final RequestFactory FILLER =
            history -> Request.newBuilder().setDeregister(DeregisterRequest.getDefaultInstance());

    private final RequestFactory requestFactory;
    private final long deadlineNanos;
    private final boolean hasDeadline;
    private final CompletableFuture<Result> answer = new CompletableFuture<>();
    private @Nullable Request request;
    private int sendCount;

    private PendingWrite(RequestFactory requestFactory, boolean hasDeadline, long deadlineNanos) {
        this.requestFactory = requestFactory;
        this.hasDeadline = hasDeadline;
        this.deadlineNanos = deadlineNanos;
    }

    /** Creates a write that fails without an answer at the deadline, a time of the loop's clock. */
    public static PendingWrite withDeadline(long deadlineNanos, RequestFactory requestFactory) {
        return new PendingWrite(requestFactory, true, deadlineNanos);
    }

    /** Creates a write that waits for its answer as long as the session exists. */
    public static PendingWrite withoutDeadline(RequestFactory requestFactory) {
        return new PendingWrite(requestFactory, false, 0);
    }

    /**
     * Creates a write that has no effect and only uses up the sequence number. It takes the place of a refused write, in case the
     * refusal has left that number unused.
     */
    static PendingWrite filler(long sequence) {
        PendingWrite filler = new PendingWrite(FILLER, false, 0);
        filler.assignSequence(sequence, HistoryId.NONE);
        return filler;
    }

    @SuppressWarnings("ReferenceEquality") // Justification: the filler is a marker object.
    boolean isFiller() {
        return requestFactory == FILLER;
    }

    /** Completes on the event loop with a successful result, or with a {@link MusterException}. */
    public CompletableFuture<Result> answer() {
        return answer;
    }

    /** Fails the write without an answer: with an unknown outcome if it was sent, otherwise as not applied. */
    void fail(String reason) {
        answer.completeExceptionally(
                sendCount > 0
                        ? ErrorMapper.unknownOutcome(reason + "; it may have been executed")
                        : ErrorMapper.unavailable(reason + "; it was not sent"));
    }

    /** Returns whether the write is answered, cancelled or expired. */
    boolean isDone() {
        return answer.isDone();
    }

    boolean hasDeadline() {
        return hasDeadline;
    }

    /** Returns the time until the deadline, in nanoseconds; less than 1 after the deadline. */
    long remainingNanos(long now) {
        return deadlineNanos - now;
    }

    /** Returns whether the write has a sequence number, which it keeps until it is answered. */
    boolean isSequenced() {
        return request != null;
    }

    /** Encodes the request with its sequence number. Returns its size in bytes. */
    int assignSequence(long sequence, HistoryId history) {
        Request built = requestFactory
                .create(history)
                .setCorrelation(sequence)
                .setSequence(sequence)
                .build();
        request = built;
        return built.getSerializedSize();
    }

    /** Removes the sequence number of a request that is too large to be sent. */
    void clearSequence() {
        request = null;
    }

    /** Returns the request and records that it is sent. */
    Request send() {
        if (request == null) {
            throw new IllegalStateException("a write is sent before it has its sequence");
        }
        sendCount++;
        return request;
    }

    /** Returns the size of the encoded request in bytes; 0 before it has a sequence. */
    int size() {
        return request == null ? 0 : request.getSerializedSize();
    }

    /** Returns the number of streams on which the write was sent. */
    public int sendCount() {
        return sendCount;
    }

    /** Creates the request once it is known to which history (cluster and epoch) it will be sent. */
    @FunctionalInterface
    public interface RequestFactory {
        Request.Builder create(HistoryId history);
    }
}
