// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.history;

import dev.muster.core.RegistryState;
import dev.muster.core.event.EventRecord;
import dev.muster.internal.v1.FetchEventsRequest;
import dev.muster.internal.v1.FetchEventsResponse;
import dev.muster.memory.MemoryBudget;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.server.task.EventLoop;
import dev.muster.v1.Event;
import dev.muster.v1.ListEventsRequest;
import dev.muster.v1.ListEventsResponse;
import dev.muster.v1.Moment;
import dev.muster.v1.Reason;
import dev.muster.v1.TailEventsRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The event log of a node. It answers queries from the ring buffer of recent events in the replicated state, then from this
 * node's files, then from other nodes.
 *
 * <p>Each job has its own class: {@link EventStore} writes the files, {@link EventReader} reads events, {@link
 * EventPage} answers a list request, {@link CachedEventSearch} searches everything that is retained, {@link EventTails} feeds
 * the subscribers, and {@link PastStateCache} computes past states. All of them are confined to the event loop, which may do I/O.
 *
 * <p>The caller limits how many searches and past states it requests at once. Thread-safe. No method except {@link #close()} blocks.
 */
public final class EventHistory implements AutoCloseable {
    private static final Duration TICK = Duration.ofMillis(500);
    private static final long CLOSE_TIMEOUT_MILLIS = 200;

    /**
     * The settings of an event log.
     *
     * @param folder the folder of the files; if empty, the node keeps only the events of the ring
     * @param retention the limits for the files
     * @param peers reads events from other nodes
     * @param reports receives messages for the operator
     */
    public record Options(Optional<Path> folder, Retention retention, EventPeers peers, Consumer<String> reports) {
        /** Returns options for an event log without files and without other nodes. */
        public static Options inMemory() {
            return new Options(
                    Optional.empty(),
                    Retention.DEFAULT,
                    (address, request) -> CompletableFuture.failedFuture(
                            ReplicaException.of(Reason.REASON_UNAVAILABLE, "this node has no other members")),
                    text -> {});
        }
    }

    private final Consumer<String> reports;
    private final EventLoop loop;
    private final PendingEvents pending = new PendingEvents();
    private final EventStore store;
    private final LocalEvents local;
    private final EventReader reader;
    private final EventTails tails;
    private final PastStateCache pastStates;
    private final CachedEventSearch recent;
    /** Whether the loop already has a task that writes and delivers the pending events. */
    private final AtomicBoolean scheduled = new AtomicBoolean();

    private EventHistory(Replica replica, Options options, EventLoop loop) {
        this.reports = options.reports();
        this.loop = loop;
        RemoteEvents remote = new RemoteEvents(replica, options.peers());
        this.store = new EventStore(replica, options, pending, remote, loop);
        this.local = new LocalEvents(replica, store);
        this.reader = new EventReader(local, remote, loop);
        this.tails = new EventTails(local, reader, loop);
        this.pastStates = new PastStateCache(replica, local, reader, loop);
        this.recent = new CachedEventSearch(local, reader, loop);
    }

    /** Records the events of the replica from now on. The event loop must allow I/O. */
    public static EventHistory start(Replica replica, Options options, EventLoop loop) {
        EventHistory history = new EventHistory(replica, options, loop);
        replica.addListener(new ReplicaListener() {
            @Override
            public void onEvents(List<EventRecord> events) {
                history.pending.add(events);
            }

            @Override
            public void onApplied(RegistryState state) {
                if (history.tails.isActive() || history.pending.hasFullBatch()) {
                    history.schedule();
                }
            }
        });
        history.pending.addFirst(replica.state().events().from(1));
        history.schedule();
        loop.every(TICK, history::tick);
        return history;
    }

    /** Returns a page of events. The caller has validated the request and waited for the requested freshness. */
    public CompletableFuture<ListEventsResponse.Builder> list(ListEventsRequest request) {
        return onLoop(() -> new EventPage(local, reader, request).read());
    }

    /**
     * Returns the newest retained events that match a valid filter, at most {@value CachedEventSearch#MAX_EVENTS}, the newest one
     * first. They have no previous values, except those that removed an instance.
     *
     * @param maxRevision later events are left out; {@link Long#MAX_VALUE} for none
     */
    public CompletableFuture<List<Event>> newest(dev.muster.v1.EventFilter filter, long maxRevision) {
        return onLoop(() -> recent.find(new CachedEventSearch.Criteria(filter, maxRevision)));
    }

    /**
     * Returns a state with the instances of a past moment. The rest of the state is not from that moment. The caller
     * has validated the moment and waited for the requested freshness. Fails with NOT_RETAINED if no node has all
     * events since then, and with LIMIT if the budget has no room for the computation.
     */
    public CompletableFuture<RegistryState> stateAt(Moment moment, MemoryBudget budget) {
        return onLoop(() -> pastStates.at(moment, budget));
    }

    /**
     * Returns the sequence number from which to read in order to get this node's events of this time or later. It is that of an
     * event shortly before the time or, if the files have no such events, that of the oldest event in the ring buffer.
     */
    public CompletableFuture<Long> localBefore(long millis) {
        return onLoop(() -> CompletableFuture.completedFuture(local.before(millis)));
    }

    /**
     * Returns some consecutive events between two sequences, both inclusive, beginning with the first one that this node has. Asks
     * no other node.
     */
    public CompletableFuture<List<Event>> localChunk(long first, long last) {
        return onLoop(() -> CompletableFuture.completedFuture(local.chunk(first, last)));
    }

    /** Sends events to the sink until the tail is closed. The caller has validated the request. */
    public EventTail tail(TailEventsRequest request, TailSink sink) {
        return tails.open(request, sink);
    }

    /** Returns events that this node has itself, for another node. */
    public CompletableFuture<FetchEventsResponse> fetch(FetchEventsRequest request) {
        return onLoop(() -> CompletableFuture.completedFuture(local.fetch(request)));
    }

    /** Ends all tails. Waits for this only for a short time. */
    @Override
    public void close() {
        CompletableFuture<Void> ended = onLoop(() -> {
            tails.endAll(ReplicaException.nodeStops().error());
            return CompletableFuture.completedFuture(null);
        });
        try {
            ended.get(CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            reports.accept("streams of events did not end in time: " + e);
        }
    }

    /** Schedules a task on the loop that writes and delivers the pending events. */
    private void schedule() {
        if (scheduled.compareAndSet(false, true)) {
            loop.execute(() -> {
                scheduled.set(false);
                store.writePending();
                tails.sendAll();
            });
        }
    }

    private void tick() {
        store.tick();
        tails.tick();
    }

    private <T> CompletableFuture<T> onLoop(Supplier<CompletableFuture<T>> work) {
        return CompletableFuture.completedFuture(work).thenComposeAsync(Supplier::get, loop);
    }
}
