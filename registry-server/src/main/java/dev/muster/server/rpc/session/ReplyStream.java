// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.session;

import dev.muster.core.apply.CommandResult;
import dev.muster.encoded.v1.EncodedServerFrame;
import dev.muster.server.replica.Statuses;
import dev.muster.v1.Error;
import dev.muster.v1.Result;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the replies of a session stream. Each frame contains everything that is available when it is sent. Any thread may
 * add replies. One task at a time sends them in the executor, so that the apply thread only appends to a queue.
 */
final class ReplyStream {
    /** A frame is sent when it reaches this size. A larger reply has its own frame. */
    private static final int FRAME_BYTES = 64 * 1024;

    /** Adds a part to a frame, immediately before the frame is sent. */
    @FunctionalInterface
    interface Part extends Consumer<EncodedServerFrame.Builder> {}

    private final ServerCallStreamObserver<EncodedServerFrame> client;
    private final Executor executor;
    private final IntConsumer onSent;
    private final Consumer<Error> onError;
    private final Queue<Part> parts = new ConcurrentLinkedQueue<>();
    private final Queue<CompletableFuture<Part>> keepAlives = new ConcurrentLinkedQueue<>();
    private final AtomicInteger wakes = new AtomicInteger();
    private final AtomicReference<@Nullable Error> end = new AtomicReference<>();
    private volatile @Nullable IntSupplier inFlightAtEnd;
    /** Confined to the sending task. */
    private boolean finished;

    private volatile boolean dropped;
    private volatile boolean abandoned;

    /**
     * Creates the replies of a stream.
     *
     * @param onSent receives the number of replies in each sent frame, without the hello
     * @param onError receives the error of each rejected request, and the one that ends the stream
     */
    ReplyStream(
            ServerCallStreamObserver<EncodedServerFrame> client,
            Executor executor,
            IntConsumer onSent,
            Consumer<Error> onError) {
        this.client = client;
        this.executor = executor;
        this.onSent = onSent;
        this.onError = onError;
    }

    void add(Part part) {
        parts.add(part);
        wake();
    }

    void add(long correlation, CommandResult result) {
        if (result.hasError()) {
            onError.accept(result.parsed().getError());
        }
        add(frame -> frame.addRepliesBuilder().setCorrelation(correlation).setResult(result.encoded()));
    }

    void addFailure(long correlation, Throwable failure) {
        add(
                correlation,
                CommandResult.of(
                        Result.newBuilder().setError(Statuses.error(failure)).build()));
    }

    /** Adds the answer to a keep-alive. These answers are sent in the order of their requests. */
    void addInOrder(CompletableFuture<Part> answer) {
        keepAlives.add(answer);
        var _ = answer.whenComplete((response, failure) -> wake());
    }

    /** Sends the available replies, then the reason, and ends the stream. Only the first reason counts. */
    void end(Error why) {
        onError.accept(why);
        end.compareAndSet(null, why);
        wake();
    }

    /** Discards all replies and ends the stream, without waiting until the client reads. */
    void abandon(Error why) {
        end.compareAndSet(null, why);
        abandoned = true;
        wake();
    }

    boolean isAbandoned() {
        return abandoned;
    }

    /** Ends the stream when no request is in flight any more. */
    void finishWhenEmpty(IntSupplier inFlight) {
        inFlightAtEnd = inFlight;
        wake();
    }

    /** Discards all replies, because the client has disconnected. */
    void drop() {
        dropped = true;
        wake();
    }

    /** Starts to send: a reply is available, or the client accepts frames again. */
    void wake() {
        if (wakes.getAndIncrement() == 0) {
            executor.execute(this::send);
        }
    }

    private void send() {
        int seen = wakes.get();
        do {
            sendWhileReady();
            seen = wakes.addAndGet(-seen);
        } while (seen != 0);
    }

    private void sendWhileReady() {
        if (dropped || abandoned) {
            parts.clear();
            keepAlives.clear();
        }
        if (dropped) {
            return;
        }
        try {
            while (!finished && !abandoned && client.isReady() && sendFrame()) {
                // Continue until nothing is available or the client is not ready.
            }
            finishIfDone();
        } catch (RuntimeException defect) {
            finished = true;
            client.onError(Statuses.of(defect));
        }
    }

    private boolean sendFrame() {
        EncodedServerFrame.Builder frame = EncodedServerFrame.newBuilder();
        int bytes = 0;
        for (Part part = parts.poll(); part != null; part = bytes < FRAME_BYTES ? parts.poll() : null) {
            part.accept(frame);
            bytes += frame.getRepliesCount() == 0
                    ? 0
                    : frame.getReplies(frame.getRepliesCount() - 1).getSerializedSize();
        }
        CompletableFuture<Part> first = keepAlives.peek();
        if (first != null && first.isDone() && !first.isCompletedExceptionally()) {
            first.join().accept(frame);
            keepAlives.remove();
        }
        int count = frame.getRepliesCount() + (frame.hasKeepAlive() ? 1 : 0);
        if (count == 0 && !frame.hasHello() && frame.getReplacedCount() == 0 && frame.getRemovedCount() == 0) {
            return false;
        }
        client.onNext(frame.build());
        onSent.accept(count);
        return true;
    }

    private void finishIfDone() {
        Error why = end.get();
        IntSupplier inFlight = inFlightAtEnd;
        if (finished) {
            return;
        }
        if (why != null && (abandoned || client.isReady())) {
            finished = true;
            client.onNext(EncodedServerFrame.newBuilder().setEnd(why).build());
            client.onCompleted();
        } else if (why == null && inFlight != null && parts.isEmpty() && inFlight.getAsInt() == 0) {
            finished = true;
            client.onCompleted();
        }
    }
}
