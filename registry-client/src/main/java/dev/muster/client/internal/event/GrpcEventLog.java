// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.event;

import dev.muster.client.EventLog;
import dev.muster.client.EventPair;
import dev.muster.client.EventQuery;
import dev.muster.client.EventStream;
import dev.muster.client.InstanceKey;
import dev.muster.client.RegistryEvent;
import dev.muster.client.internal.connection.ApplicationCalls;
import dev.muster.client.internal.connection.ConnectionComponents;
import dev.muster.client.internal.loop.BlockingCalls;
import dev.muster.client.internal.loop.Futures;
import dev.muster.client.internal.loop.PendingCalls;
import dev.muster.client.internal.loop.RestartingLoop;
import dev.muster.client.internal.mapping.PagedSpliterator;
import dev.muster.v1.AppendEventRequest;
import dev.muster.v1.EventsGrpc;
import dev.muster.v1.ListEventsResponse;
import dev.muster.v1.Pair;
import dev.muster.v1.PairPart;
import dev.muster.v1.Request;
import dev.muster.v1.Result;
import dev.muster.v1.TailEventsRequest;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Access to the event log: reads and subscriptions use any node, new events are writes of the session. Thread-safe. */
public final class GrpcEventLog implements EventLog {
    private final RestartingLoop loop;
    private final BlockingCalls blocking;
    private final Supplier<ConnectionComponents> connections;
    private final ApplicationCalls calls;
    private final Executor callbacks;
    private final String namespace;
    private final Function<Request.Builder, CompletableFuture<Result>> sessionWriter;
    /** This field and those below are confined to the event loop. */
    private final Set<EventFeed> feeds = new LinkedHashSet<>();

    private boolean closed;

    /** {@code namespace} is the client's default namespace. {@code sessionWriter} submits a request to the session. */
    public GrpcEventLog(
            RestartingLoop loop,
            BlockingCalls blocking,
            Supplier<ConnectionComponents> connections,
            ApplicationCalls calls,
            Executor callbacks,
            String namespace,
            Function<Request.Builder, CompletableFuture<Result>> sessionWriter) {
        this.loop = loop;
        this.blocking = blocking;
        this.connections = connections;
        this.calls = calls;
        this.callbacks = callbacks;
        this.namespace = namespace;
        this.sessionWriter = sessionWriter;
    }

    @Override
    public Stream<RegistryEvent> list(EventQuery query) {
        Objects.requireNonNull(query, "query");
        Function<String, ListEventsResponse> fetch = token ->
                blocking.awaitRead(calls.read(EventsGrpc.getListMethod(), EventMapper.list(query, namespace, token)));
        return PagedSpliterator.stream(fetch, ListEventsResponse::getEventsList, ListEventsResponse::getNextPageToken)
                .map(EventMapper::event);
    }

    @Override
    public EventStream tail(EventQuery query, Consumer<RegistryEvent> listener) {
        Objects.requireNonNull(query, "query");
        Objects.requireNonNull(listener, "listener");
        TailEventsRequest request = EventMapper.tail(query, namespace);
        EventFeed feed = new EventFeed(request, listener, loop, connections, callbacks, feeds::remove);

        loop.submit(() -> {
            if (closed) {
                feed.failClosed();
            } else {
                feeds.add(feed);
                feed.start();
            }
        });
        return feed;
    }

    @Override
    public long append(String kind, String text, Optional<InstanceKey> key) {
        return blocking.await(appendAsync(kind, text, key));
    }

    @Override
    public CompletableFuture<Long> appendAsync(String kind, String text, Optional<InstanceKey> key) {
        return append(EventMapper.append(kind, text, key, namespace));
    }

    @Override
    public long begin(EventPair.Name pair, String kind, String text, Optional<InstanceKey> key) {
        return append(PairPart.PAIR_PART_BEFORE, pair, kind, text, key);
    }

    @Override
    public long end(EventPair.Name pair, String kind, String text, Optional<InstanceKey> key) {
        return append(PairPart.PAIR_PART_AFTER, pair, kind, text, key);
    }

    private long append(PairPart part, EventPair.Name pair, String kind, String text, Optional<InstanceKey> key) {
        Objects.requireNonNull(pair, "pair");
        Pair message = Pair.newBuilder()
                .setOwner(pair.owner())
                .setId(pair.id())
                .setPart(part)
                .build();
        return blocking.await(append(EventMapper.append(kind, text, key, namespace).toBuilder()
                .setPair(message)
                .build()));
    }

    private CompletableFuture<Long> append(AppendEventRequest request) {
        return loop.call(
                PendingCalls.Kind.WRITE,
                () -> Futures.forCaller(
                        loop,
                        sessionWriter.apply(Request.newBuilder().setAppendEvent(request)),
                        result -> result.getAppendEvent().getSequence()));
    }

    /** Ends all subscriptions. Called on the event loop. */
    public void close() {
        closed = true;
        List.copyOf(feeds).forEach(feed -> feed.finish(null));
    }
}
