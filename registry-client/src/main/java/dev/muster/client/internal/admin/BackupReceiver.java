// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.admin;

import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.client.internal.mapping.ErrorMapper.CallFailure;
import dev.muster.v1.Reason;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Receives the messages of one server-streaming call. It requests a message only after the previous one was taken, so
 * at most one message waits here. One thread reads; gRPC's thread writes.
 */
final class BackupReceiver<Q, R> implements ClientResponseObserver<Q, R>, AutoCloseable {
    /** A message, a failure, or the regular end of the stream if both are null. */
    private record Item<R>(@Nullable R message, @Nullable CallFailure failure) {}

    private final BlockingQueue<Item<R>> items = new LinkedBlockingQueue<>();
    private final Duration messageTimeout;
    private @Nullable ClientCallStreamObserver<Q> call;
    private @Nullable Item<R> end;

    private BackupReceiver(Duration messageTimeout) {
        this.messageTimeout = messageTimeout;
    }

    static <Q, R> BackupReceiver<Q, R> open(
            Channel channel, MethodDescriptor<Q, R> method, Q request, Duration messageTimeout) {
        BackupReceiver<Q, R> receiver = new BackupReceiver<>(messageTimeout);
        ClientCalls.asyncServerStreamingCall(channel.newCall(method, CallOptions.DEFAULT), request, receiver);
        return receiver;
    }

    /**
     * Blocks until the next message arrives, and returns it. Returns null after the last one, whether the stream ended
     * normally or failed.
     */
    @Nullable
    R next() {
        if (end != null) {
            return null;
        }
        Item<R> item = await();
        if (item.message == null) {
            end = item;
        } else if (call != null) {
            call.request(1);
        }
        return item.message;
    }

    /** Returns whether the node ended the stream normally. */
    boolean isComplete() {
        return end != null && end.failure == null;
    }

    /** Returns why the stream ended; a stream that ended normally without a message counts as a failure. */
    CallFailure failure() {
        Item<R> last = end;
        return last != null && last.failure != null
                ? last.failure
                : CallFailure.reported(Reason.REASON_UNAVAILABLE, "an empty backup");
    }

    @Override
    public void close() {
        if (call != null && end == null) {
            call.cancel("the backup was cancelled", null);
        }
    }

    private Item<R> await() {
        try {
            Item<R> item = items.poll(messageTimeout.toMillis(), TimeUnit.MILLISECONDS);
            return item != null ? item : timedOut();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MusterException(
                    MusterException.Reason.UNAVAILABLE, Fate.NOT_APPLIED, "interrupted while taking a backup", 0, e);
        }
    }

    private Item<R> timedOut() {
        close();
        return new Item<>(
                null,
                new CallFailure(
                        ErrorMapper.error(
                                Reason.REASON_UNAVAILABLE,
                                "no data of the backup for " + messageTimeout.toMillis() + " ms"),
                        false,
                        true));
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<Q> started) {
        call = started;
        started.disableAutoRequestWithInitial(1);
    }

    @Override
    public void onNext(R message) {
        items.add(new Item<>(message, null));
    }

    @Override
    public void onError(Throwable thrown) {
        items.add(new Item<>(null, ErrorMapper.callFailure(thrown)));
    }

    @Override
    public void onCompleted() {
        items.add(new Item<>(null, null));
    }
}
