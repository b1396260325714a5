// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.history;

import dev.muster.core.Rejection;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.task.EventLoop;
import dev.muster.v1.Error;
import dev.muster.v1.Event;
import dev.muster.v1.Reason;
import dev.muster.v1.TailEventsRequest;
import dev.muster.v1.TailEventsResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends events to one client, each once and in order. The tail has no queue, only a position in the log. The position
 * advances as fast as the client receives. A slow client thus gets its events later from the files, and still gets all
 * of them.
 *
 * <p>Any thread may call the public methods. All others are confined to the event loop.
 */
public final class EventTail {
    /**
     * The interval of empty frames while there are no events. A client considers the stream dead after three intervals
     * without a frame.
     */
    static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(3);

    private final EventTails tails;
    private final LocalEvents local;
    private final EventReader reader;
    private final EventLoop loop;
    private final TailSink sink;
    private EventFilter filter = new EventFilter(dev.muster.v1.EventFilter.getDefaultInstance());
    /** The sequence of the next event to read. */
    private long next;

    private long lastSentNanos;
    private boolean reading;
    private boolean ended;

    EventTail(EventTails tails, LocalEvents local, EventReader reader, EventLoop loop, TailSink sink) {
        this.tails = tails;
        this.local = local;
        this.reader = reader;
        this.loop = loop;
        this.sink = sink;
    }

    /** Continues after the sink became ready again. */
    public void ready() {
        loop.execute(this::sendNext);
    }

    /** Ends the tail after the client closed its stream. Sends nothing more to the sink. */
    public void close() {
        loop.execute(() -> {
            ended = true;
            tails.remove(this);
        });
    }

    /** Ends the stream of the client with this error, after the frame that is being sent. */
    public void endSoon(Error error) {
        loop.execute(() -> end(error));
    }

    /** Returns whether the tail has started. If not, the sink got the error. */
    boolean start(TailEventsRequest request) {
        if (ended) {
            return false;
        }
        try {
            filter = new EventFilter(request.getFilter());
            next = findStart(request);
            send(List.of());
            sendNext();
        } catch (Rejection e) {
            end(e.error());
        } catch (ReplicaException e) {
            end(e.error());
        }
        return !ended;
    }

    private long findStart(TailEventsRequest request) {
        if (!request.getResumeToken().isEmpty()) {
            return EventToken.decode("resume_token", request.getResumeToken(), local.epoch());
        }
        if (request.getFromSequence() != 0) {
            return request.getFromSequence();
        }
        return filter.fromMillis() == 0 ? local.newest() + 1 : local.searchStart(filter.fromMillis());
    }

    /** Reads and sends the next events, if there are any and the sink is ready. */
    void sendNext() {
        if (ended || reading || !sink.isReady() || next > local.newest()) {
            return;
        }
        reading = true;
        var _ = read().whenCompleteAsync(this::handleChunk, loop);
    }

    /**
     * Reads the next chunk, and turns exceptions into a failed future so that they end the tail. Otherwise the tail would send empty
     * frames but no events, and the client would stay connected to it.
     */
    private CompletableFuture<List<Event>> read() {
        try {
            return reader.read(new SequenceRange(next, local.newest()), false);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Sends an empty frame with the current position if nothing was sent for an interval. */
    void tick() {
        if (!ended && sink.isReady() && loop.nanos() - lastSentNanos >= PROGRESS_INTERVAL.toNanos()) {
            send(List.of());
        }
    }

    /** Ends the stream of the client with this error. */
    void end(Error error) {
        if (!ended) {
            ended = true;
            tails.remove(this);
            sink.fail(error);
        }
    }

    private void handleChunk(@Nullable List<Event> events, @Nullable Throwable failure) {
        reading = false;
        if (ended) {
            return;
        }
        if (events == null) {
            end(errorOf(EventReader.causeOf(failure)));
            return;
        }
        next = events.get(events.size() - 1).getSequence() + 1;
        List<Event> matching = events.stream().filter(filter::matches).toList();
        if (!matching.isEmpty()) {
            send(matching);
        }
        sendNext();
    }

    private void send(List<Event> events) {
        lastSentNanos = loop.nanos();
        sink.send(TailEventsResponse.newBuilder()
                .setHeader(local.header())
                .addAllEvents(events)
                .setResumeToken(EventToken.encode(local.epoch(), next))
                .build());
    }

    private static Error errorOf(Throwable cause) {
        return cause instanceof ReplicaException exception
                ? exception.error()
                : ReplicaException.of(Reason.REASON_INTERNAL, "a defect of the registry: " + cause)
                        .error();
    }
}
