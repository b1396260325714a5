// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal;

import com.google.protobuf.ByteString;
import dev.muster.status.ErrorStatus;
import dev.muster.v1.Error;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.TailEventsRequest;
import dev.muster.v1.TailEventsResponse;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/** The server side of an event stream. */
public final class FakeTail {
    public final TailEventsRequest request;
    public final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final ServerCallStreamObserver<TailEventsResponse> out;

    FakeTail(TailEventsRequest request, ServerCallStreamObserver<TailEventsResponse> out) {
        this.request = request;
        this.out = out;
        out.setOnCancelHandler(() -> ended.complete(null));
    }

    /** Returns the resume token after this event. */
    public static ByteString token(long last) {
        return ByteString.copyFromUtf8("behind " + last);
    }

    public static Event event(long sequence) {
        return Event.newBuilder()
                .setSequence(sequence)
                .setRevision(sequence)
                .setTimeMillis(1_000 * sequence)
                .setType(EventType.EVENT_TYPE_NODE_REPORT)
                .setCause("event " + sequence)
                .build();
    }

    /**
     * Sends the events from first to last, both inclusive, in one frame. The frame is empty if last is less than first.
     */
    public void send(long first, long last) {
        TailEventsResponse.Builder frame = TailEventsResponse.newBuilder().setResumeToken(token(last));
        LongStream.rangeClosed(first, last).forEach(sequence -> frame.addEvents(event(sequence)));
        synchronized (out) {
            out.onNext(frame.build());
        }
    }

    public void fail(Error error) {
        synchronized (out) {
            out.onError(ErrorStatus.of(error));
        }
    }
}
