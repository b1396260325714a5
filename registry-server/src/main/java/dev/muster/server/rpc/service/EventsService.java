// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.core.Rejection;
import dev.muster.server.history.EventHistory;
import dev.muster.server.history.EventTail;
import dev.muster.server.history.TailSink;
import dev.muster.server.replica.PartitionStreamCloser;
import dev.muster.server.replica.Statuses;
import dev.muster.server.rpc.access.Caller;
import dev.muster.server.rpc.access.Visibility;
import dev.muster.status.ErrorStatus;
import dev.muster.v1.Error;
import dev.muster.v1.Event;
import dev.muster.v1.EventsGrpc;
import dev.muster.v1.ListEventsRequest;
import dev.muster.v1.ListEventsResponse;
import dev.muster.v1.TailEventsRequest;
import dev.muster.v1.TailEventsResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reads the event log on any node. Thread-safe. */
public final class EventsService extends EventsGrpc.EventsImplBase {
    private final EventHistory history;
    private final Reads reads;
    private final PartitionStreamCloser streamCloser;
    private final UnaryCallCompleter unary;

    public EventsService(
            EventHistory history, Reads reads, PartitionStreamCloser streamCloser, UnaryCallCompleter unary) {
        this.history = history;
        this.reads = reads;
        this.streamCloser = streamCloser;
        this.unary = unary;
    }

    @Override
    public void list(ListEventsRequest request, StreamObserver<ListEventsResponse> observer) {
        unary.read(observer, () -> page(request));
    }

    @Override
    public void tail(TailEventsRequest request, StreamObserver<TailEventsResponse> observer) {
        ServerCallStreamObserver<TailEventsResponse> client = (ServerCallStreamObserver<TailEventsResponse>) observer;
        try {
            reads.rules().events().tail(request);
        } catch (Rejection refusal) {
            client.onError(Statuses.of(refusal));
            return;
        }
        EventTail tail = history.tail(request, new Sink(client, reads, Caller.current()));
        client.setOnReadyHandler(tail::ready);
        PartitionStreamCloser.Stay stay = streamCloser.add(tail::endSoon);
        client.setOnCloseHandler(stay::remove);
        client.setOnCancelHandler(() -> {
            stay.remove();
            tail.close();
        });
    }

    private CompletableFuture<ListEventsResponse> page(ListEventsRequest request) {
        reads.rules().events().list(request);
        Caller caller = Caller.current();
        return reads.admit(request.getRead())
                .thenCompose(nothing -> history.list(request))
                .thenApply(page -> visible(page, reads.visibility(caller))
                        .setHeader(reads.header(request.getRead()))
                        .build());
    }

    private static ListEventsResponse.Builder visible(ListEventsResponse.Builder page, Visibility visibility) {
        if (visibility.access().isOpen()) {
            return page;
        }
        List<Event> all = page.getEventsList();
        return page.clone()
                .clearEvents()
                .addAllEvents(all.stream().filter(visibility::includes).toList());
    }

    /** Sends the events that the caller may see. The token of a frame covers the omitted events, too. */
    private record Sink(ServerCallStreamObserver<TailEventsResponse> client, Reads reads, Caller caller)
            implements TailSink {
        @Override
        public boolean isReady() {
            return client.isReady();
        }

        @Override
        public void send(TailEventsResponse frame) {
            Visibility visibility = reads.visibility(caller);
            client.onNext(
                    visibility.access().isOpen()
                            ? frame
                            : frame.toBuilder()
                                    .clearEvents()
                                    .addAllEvents(frame.getEventsList().stream()
                                            .filter(visibility::includes)
                                            .toList())
                                    .build());
        }

        @Override
        public void fail(Error error) {
            client.onError(ErrorStatus.of(error));
        }
    }
}
