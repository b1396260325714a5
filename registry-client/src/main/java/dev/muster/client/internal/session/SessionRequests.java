// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.session;

import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.client.internal.mapping.MessageMapper;
import dev.muster.client.internal.mapping.RetryRule;
import dev.muster.encoded.v1.EncodedReply;
import dev.muster.v1.ClientFrame;
import dev.muster.v1.Error;
import dev.muster.v1.Reason;
import dev.muster.v1.Result;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The requests of a session: takes them from all threads, puts them into frames, and matches the answers. {@link WriteWindow}
 * orders the writes, and {@link SessionReads} has the lookups. Confined to the event loop, except for {@link #submit} and {@link
 * #read}.
 */
final class SessionRequests {
    /** The session that sends the requests. Called on the event loop. */
    interface Owner {
        /** There are new requests. The owner calls {@link #accept}. */
        void requestsAdded();

        /** The registry has answered a write. */
        void writeAnswered();

        /**
         * A request was refused because of a problem with the stream or the session. Unanswered requests keep waiting for their
         * answers.
         */
        void requestsRefused(Error error);
    }

    private final EventLoop loop;
    private final Duration requestTimeout;
    private final Consumer<PendingRead> readFallback;
    private final Supplier<String> problem;
    private final Owner owner;
    /**
     * The task that notifies the owner. It is allocated in advance, so that no allocation can fail after {@link #acceptScheduled}
     * is set.
     */
    private final Runnable requestsAdded;

    private final Queue<PendingWrite> writeInbox = new ConcurrentLinkedQueue<>();
    private final Queue<PendingRead> readInbox = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean acceptScheduled = new AtomicBoolean();

    private final WriteWindow writes = new WriteWindow();
    private final SessionReads reads;
    private final WriteTimeouts timeouts;
    private boolean closed;

    /**
     * Creates an empty set of requests.
     *
     * @param requestTimeout how long callers wait for a write; used only in error messages
     * @param readTimeout how long a lookup waits for its answer
     * @param readFallback receives lookups that the session cannot answer
     * @param problem returns the current connection problem, to append to a message
     */
    SessionRequests(
            EventLoop loop,
            Duration requestTimeout,
            Duration readTimeout,
            Consumer<PendingRead> readFallback,
            Supplier<String> problem,
            Owner owner) {
        this.loop = loop;
        this.requestTimeout = requestTimeout;
        this.readFallback = readFallback;
        this.problem = problem;
        this.owner = owner;
        this.requestsAdded = owner::requestsAdded;
        this.reads = new SessionReads(loop, readTimeout, readFallback);
        this.timeouts = new WriteTimeouts(loop, this::failExpired);
    }

    /** Continues the sequence numbers of the writes from before a restart of the client; see {@link WriteWindow#continueFrom}. */
    void continueFrom(SessionRequests previous) {
        writes.continueFrom(previous.writes);
    }

    /** Adds a write. Thread-safe; the writes of one thread keep their order. */
    void submit(PendingWrite write) {
        writeInbox.add(write);
        scheduleAccept();
    }

    /** Adds a lookup. Thread-safe. */
    void read(PendingRead read) {
        readInbox.add(read);
        scheduleAccept();
    }

    private void scheduleAccept() {
        if (acceptScheduled.compareAndSet(false, true)) {
            loop.execute(requestsAdded);
        }
    }

    /**
     * Takes over the requests that other threads have submitted. Without an open stream, lookups are passed to the read fallback, which
     * sends them as separate calls.
     */
    void accept(boolean isOpen) {
        acceptScheduled.set(false);
        for (PendingWrite write = writeInbox.poll(); write != null; write = writeInbox.poll()) {
            if (closed) {
                write.fail("the client is closed");
            } else if (writes.add(write)) {
                timeouts.add(write);
            }
        }
        for (PendingRead read = readInbox.poll(); read != null; read = readInbox.poll()) {
            if (isOpen) {
                reads.add(read);
            } else {
                readFallback.accept(read);
            }
        }
    }

    /** Returns whether a write waits to be sent. */
    boolean hasUnsentWrites() {
        return !writes.isOutboxEmpty();
    }

    /** Returns whether no caller waits for any write. */
    boolean isIdle() {
        return writes.isIdle();
    }

    boolean areWritesAnswered() {
        return writes.isAllAnswered();
    }

    /** Returns whether a write or a lookup waits for its answer. */
    boolean awaitsAnswer() {
        return !reads.isAllAnswered() || !writes.isIdle();
    }

    /** Returns the sequence number of the first unanswered write. */
    long ackBelow() {
        return writes.ackBelow();
    }

    /** Adds as many requests to the frame as possible. Returns whether there are any. */
    boolean fill(ClientFrame.Builder frame, HistoryId history) {
        writes.fill(frame, history);
        reads.fill(frame);
        return frame.getRequestsCount() > 0;
    }

    void replyReceived(EncodedReply reply) {
        if (SessionReads.isLookupReply(reply)) {
            reads.replyReceived(reply);
            return;
        }
        PendingWrite write = writes.unanswered(reply.getCorrelation());
        if (write == null) {
            return;
        }
        Result result = MessageMapper.result(reply);
        Error error = result.getError();
        if (!result.hasError()) {
            owner.writeAnswered();
            writes.executed(reply.getCorrelation(), write);
            write.answer().complete(result);
        } else if (RetryRule.SESSION_WRITE.isRetryable(error.getReason())) {
            owner.requestsRefused(error);
        } else if (error.getReason() == Reason.REASON_SESSION_UNKNOWN) {
            if (write.sendCount() == 1) {
                writes.forget(reply.getCorrelation());
                write.answer().completeExceptionally(ErrorMapper.exception(error));
            }
            owner.requestsRefused(error);
        } else {
            writeRefused(write, reply.getCorrelation(), error);
        }
    }

    private void writeRefused(PendingWrite write, long sequence, Error error) {
        owner.writeAnswered();
        boolean fillerDone = write.isFiller() && error.getReason() == Reason.REASON_INVALID;
        if (fillerDone || ErrorMapper.isFinalOutcome(error.getReason())) {
            writes.executed(sequence, write);
        } else {
            writes.refused(sequence, write);
        }
        if (!write.isFiller()) {
            write.answer().completeExceptionally(ErrorMapper.exception(error));
        }
    }

    /** Stops the timeouts of answered writes. */
    void removeAnswered() {
        timeouts.removeAnswered();
    }

    /** The stream has ended. Lookups continue at any node, and writes wait for the next stream. */
    void streamEnded() {
        reads.redirectAll();
        writes.resendAll();
    }

    /**
     * Handles the loss of the session: unsent writes move to the next one. {@code beforeOthers} runs first, and may submit writes
     * ahead of them. Returns the writes whose outcome is unknown.
     */
    List<PendingWrite> sessionLost(Runnable beforeOthers) {
        List<PendingWrite> sent = writes.sent();
        List<PendingWrite> unsent = writes.unsent();
        writes.clear();
        beforeOthers.run();
        writes.addUnsent(unsent);
        return sent;
    }

    /** Fails all lookups, and all later requests. Returns the writes without an answer. */
    List<PendingWrite> close() {
        closed = true;
        timeouts.clear();
        reads.close();
        List<PendingWrite> all = writes.sent();
        all.addAll(writes.unsent());
        writes.clear();
        return all;
    }

    private void failExpired(List<PendingWrite> expired) {
        String message = "no answer from the registry within " + requestTimeout.toMillis() + " ms" + problem.get();
        expired.forEach(write -> write.fail(message));
        writes.removeCancelled();
    }
}
