// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.event;

import com.google.protobuf.ByteString;
import dev.muster.client.EventStream;
import dev.muster.client.MusterException;
import dev.muster.client.RegistryEvent;
import dev.muster.client.internal.connection.ConnectionComponents;
import dev.muster.client.internal.connection.NodePool;
import dev.muster.client.internal.connection.NodeStream;
import dev.muster.client.internal.loop.Backoff;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.FailureLog;
import dev.muster.client.internal.loop.RestartingLoop;
import dev.muster.client.internal.loop.Resumable;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.client.internal.mapping.ErrorMapper.CallFailure;
import dev.muster.client.internal.routing.RoutingTimeouts;
import dev.muster.v1.Event;
import dev.muster.v1.EventsGrpc;
import dev.muster.v1.Reason;
import dev.muster.v1.TailEventsRequest;
import dev.muster.v1.TailEventsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A subscription to the event log, read from any one node.
 *
 * <p>If the node fails or sends nothing for too long, the feed continues at the next node. Each frame contains a resume
 * token for the events after it, so no event is missed or delivered twice. The feed requests the next frame only after
 * the listener has processed the previous one; further events wait in the registry. Public methods are thread-safe, the
 * rest is confined to the event loop.
 */
final class EventFeed implements EventStream, Resumable {

    private static final Logger LOG = LoggerFactory.getLogger(EventFeed.class);

    private final TailEventsRequest request;
    private final Consumer<RegistryEvent> listener;
    private final RestartingLoop loop;
    private final Supplier<ConnectionComponents> connections;
    private final Executor callbacks;
    private final Backoff backoff;
    private final Consumer<EventFeed> onEnd;
    private final CompletableFuture<EventStream> ready = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private ByteString receivedToken;
    private volatile ByteString deliveredToken;
    private @Nullable NodeStream<TailEventsRequest, TailEventsResponse> stream;
    private EventLoop.Timer retryTimer = EventLoop.Timer.NONE;
    private boolean finished;
    /** Why the feed has finished; null after {@link #close}. */
    private @Nullable RuntimeException endCause;

    EventFeed(
            TailEventsRequest request,
            Consumer<RegistryEvent> listener,
            RestartingLoop loop,
            Supplier<ConnectionComponents> connections,
            Executor callbacks,
            Consumer<EventFeed> onEnd) {
        this.request = request;
        this.listener = listener;
        this.loop = loop;
        this.connections = connections;
        this.callbacks = callbacks;
        this.backoff = connections.get().nodePool().newBackoff();
        this.onEnd = onEnd;
        this.receivedToken = request.getResumeToken();
        this.deliveredToken = request.getResumeToken();
    }

    @Override
    public String token() {
        return EventMapper.encodeToken(deliveredToken);
    }

    @Override
    public CompletableFuture<EventStream> ready() {
        return ready.copy();
    }

    @Override
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    @Override
    public void close() {
        loop.submit(() -> finish(null));
    }

    // ---- event loop -------------------------------------------------------------------------------------------------

    @Override
    public void resume(MusterException cause) {
        stream = null;
        if (finished) {
            reportEnd();
        } else {
            start();
        }
    }

    void start() {
        if (!finished && stream == null) {
            loop.add(this);
            NodePool nodePool = connections.get().nodePool();
            NodeStream<TailEventsRequest, TailEventsResponse> next = new NodeStream<>(
                    connections.get().loop(), nodePool.route(nodePool.home()), this::frameReceived, this::streamEnded);
            stream = next;
            next.open(observer -> EventsGrpc.newStub(nodePool.channel(next.route()))
                    .tail(request.toBuilder().setResumeToken(receivedToken).build(), observer));
            next.expectFrameWithin(RoutingTimeouts.SILENCE_TIMEOUT);
        }
    }

    /** Fails the feed before it has started, because the client is closed. */
    void failClosed() {
        finished = true;
        RuntimeException cause = ErrorMapper.clientClosed();
        ready.completeExceptionally(cause);
        ended.completeExceptionally(cause);
    }

    /** Ends the feed. {@code cause} is null after {@link #close}, and otherwise the reason why it cannot continue. */
    void finish(@Nullable RuntimeException cause) {
        if (finished) {
            return;
        }
        finished = true;
        endCause = cause;
        retryTimer.cancel();
        if (stream != null) {
            stream.cancel();
        }
        reportEnd();
    }

    private void reportEnd() {
        RuntimeException cause = endCause;
        onEnd.accept(this);
        // Complete the futures on the listener thread, after the events that are still being delivered.
        callbacks.execute(() -> {
            RuntimeException failure = cause == null ? new IllegalStateException("the feed was closed") : cause;
            ready.completeExceptionally(failure);
            if (cause == null) {
                ended.complete(null);
            } else {
                ended.completeExceptionally(cause);
            }
        });
        loop.remove(this);
    }

    private void frameReceived(NodeStream<TailEventsRequest, TailEventsResponse> from, TailEventsResponse frame) {
        backoff.reset();
        List<RegistryEvent> events = decode(frame);
        EventLoop streamLoop = connections.get().loop();
        callbacks.execute(() -> {
            deliver(events, frame.getResumeToken());
            // Restart the silence timeout only now, so that the time spent in the listener does not count.
            streamLoop.execute(() -> {
                from.expectFrameWithin(RoutingTimeouts.SILENCE_TIMEOUT);
                from.requestNext();
            });
        });
        // Advance the token only after the delivery is queued, so that a restart before that requests the events again.
        receivedToken = frame.getResumeToken();
    }

    private static List<RegistryEvent> decode(TailEventsResponse frame) {
        List<RegistryEvent> events = new ArrayList<>();
        for (Event event : frame.getEventsList()) {
            try {
                events.add(EventMapper.event(event));
            } catch (RuntimeException e) {
                LOG.warn("the event {} cannot be decoded, and is skipped", event.getSequence(), e);
            }
        }
        return events;
    }

    private void streamEnded(NodeStream<TailEventsRequest, TailEventsResponse> from, CallFailure failure) {
        stream = null;
        LOG.debug("the event stream from {} ended: {}", from.address(), failure.error());
        if (failure.answered() && isFinal(failure.error().getReason())) {
            finish(ErrorMapper.exception(failure.error()));
            return;
        }
        connections.get().nodePool().failed(from.route(), failure);
        retryTimer = loop.schedule(backoff.next(), this::start);
    }

    /** Returns whether every node would refuse the subscription for this reason. */
    private static boolean isFinal(Reason reason) {
        return reason == Reason.REASON_NOT_RETAINED
                || reason == Reason.REASON_INVALID
                || reason == Reason.REASON_WRONG_CLUSTER
                || reason == Reason.REASON_UNSUPPORTED;
    }

    /** Runs on the listener thread. */
    private void deliver(List<RegistryEvent> events, ByteString token) {
        // An indexed loop, because allocating an iterator could fail at a full heap.
        for (int i = 0; i < events.size(); i++) {
            try {
                listener.accept(events.get(i));
            } catch (Throwable e) {
                FailureLog.warn(LOG, "an event listener failed at {}; it receives the next event", events.get(i), e);
            }
        }
        deliveredToken = token;
        ready.complete(this);
    }
}
