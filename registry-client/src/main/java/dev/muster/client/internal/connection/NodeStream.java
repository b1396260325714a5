// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.LagAwareTimer;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.client.internal.mapping.ErrorMapper.CallFailure;
import dev.muster.client.internal.routing.Route;
import dev.muster.v1.Reason;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC stream to one node. Calls its owner on the event loop: for each frame in order, and once when the node or the connection
 * ends the stream or the node is silent. After that, and after {@link #cancel}, it does not call the owner. Each frame after the
 * first one has to be requested. Confined to the event loop.
 *
 * @param <Q> the type of the frames to the node
 * @param <R> the type of the frames from the node
 */
public final class NodeStream<Q, R> {
    private final EventLoop loop;
    private final Route route;
    private final BiConsumer<NodeStream<Q, R>, R> onFrame;
    private final BiConsumer<NodeStream<Q, R>, CallFailure> onEnd;
    private Runnable onWritable = () -> {};
    private @Nullable ClientCallStreamObserver<Q> call;
    private EventLoop.Timer silenceTimer = EventLoop.Timer.NONE;
    private Duration extension = Duration.ZERO;
    private boolean ended;

    /** Whether more bytes of a large frame have arrived. Set on gRPC's thread. */
    private volatile boolean hasProgress;

    public NodeStream(
            EventLoop loop,
            Route route,
            BiConsumer<NodeStream<Q, R>, R> onFrame,
            BiConsumer<NodeStream<Q, R>, CallFailure> onEnd) {
        this.loop = loop;
        this.route = route;
        this.onFrame = onFrame;
        this.onEnd = onEnd;
    }

    /** Also calls the owner when {@link #isReady} becomes true. Must be set before {@link #open}. */
    public void onWritable(Runnable action) {
        onWritable = action;
    }

    public String address() {
        return route.address();
    }

    public Route route() {
        return route;
    }

    /** Starts the call. {@code start} passes the observer to a stub. */
    public void open(Consumer<ClientResponseObserver<Q, R>> start) {
        start.accept(new Observer());
    }

    public boolean isOpen() {
        return !ended;
    }

    /** Returns whether the stream can take a frame without buffering it. */
    public boolean isReady() {
        return call != null && !ended && call.isReady();
    }

    public void send(Q frame) {
        if (call != null && !ended) {
            call.onNext(frame);
        }
    }

    /** Requests the next frame from gRPC's flow control. */
    public void requestNext() {
        if (call != null && !ended) {
            call.request(1);
        }
    }

    /**
     * Ends the stream as failed unless a frame arrives within this time. Replaces an earlier limit. The limit is extended while the event
     * loop lags; see {@link LagAwareTimer}.
     */
    public void expectFrameWithin(Duration time) {
        silenceTimer.cancel();
        if (!ended) {
            silenceTimer = LagAwareTimer.start(loop, time, () -> frameOverdue(time));
        }
    }

    private void frameOverdue(Duration time) {
        if (hasProgress) {
            hasProgress = false;
            extension = extension.plus(time);
            expectFrameWithin(time);
        } else {
            String message = "nothing from " + address() + " for " + time.toMillis() + " ms";
            fail(new CallFailure(ErrorMapper.error(Reason.REASON_UNAVAILABLE, message), false, true));
        }
    }

    /**
     * Returns call options with which the arriving parts of a large frame extend the limit of {@link #expectFrameWithin}, so that the
     * node does not count as silent.
     */
    public CallOptions allowLongFrames() {
        return CallOptions.DEFAULT.withStreamTracerFactory(new ProgressTracer(() -> {}, () -> hasProgress = true));
    }

    /** Returns whether parts of a long frame are arriving. */
    public boolean isReceiving() {
        return hasProgress || !extension.isZero();
    }

    /** Returns the additional time that the current frame got because of its length. */
    public Duration extension() {
        return extension;
    }

    /** Ends the stream normally. */
    public void complete() {
        if (markEnded() && call != null) {
            call.onCompleted();
        }
    }

    /** Aborts the stream. */
    public void cancel() {
        if (markEnded() && call != null) {
            call.cancel("the client uses another stream, or is closed", null);
        }
    }

    /** Aborts the stream and tells the owner why. */
    public void fail(CallFailure failure) {
        if (!ended) {
            cancel();
            onEnd.accept(this, failure);
        }
    }

    private boolean markEnded() {
        boolean wasOpen = !ended;
        ended = true;
        silenceTimer.cancel();
        return wasOpen;
    }

    /** Receives calls on gRPC's thread and passes them to the event loop. */
    private final class Observer implements ClientResponseObserver<Q, R> {
        @Override
        public void beforeStart(ClientCallStreamObserver<Q> started) {
            call = started;
            started.disableAutoRequestWithInitial(1);
            started.setOnReadyHandler(() -> loop.execute(() -> {
                if (!ended) {
                    onWritable.run();
                }
            }));
        }

        @Override
        public void onNext(R frame) {
            loop.execute(() -> {
                if (!ended) {
                    silenceTimer.cancel();
                    hasProgress = false;
                    onFrame.accept(NodeStream.this, frame);
                    extension = Duration.ZERO;
                }
            });
        }

        @Override
        public void onError(Throwable thrown) {
            loop.execute(() -> fail(ErrorMapper.callFailure(thrown)));
        }

        @Override
        public void onCompleted() {
            loop.execute(() -> fail(CallFailure.reported(Reason.REASON_UNAVAILABLE, address() + " ended the stream")));
        }
    }
}
