// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.client.EventLog;
import dev.muster.client.EventPair;
import dev.muster.client.EventQuery;
import dev.muster.client.EventStream;
import dev.muster.client.EventType;
import dev.muster.client.Failover;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.RegistryEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** An event log with the events that a test adds. Records all queries. */
public final class FakeEvents implements EventLog {
    public final List<RegistryEvent> all = new ArrayList<>();
    /** The kind and the text of each event that was appended as part of a pair. */
    public final List<String> pairEvents = new ArrayList<>();
    /** The actor of the next events. */
    public String actor = "n1";

    /** What a list throws, if anything. */
    public RuntimeException refusal;

    private final Map<String, Long> incarnations = new HashMap<>();
    public final List<EventQuery> queries = new ArrayList<>();
    public final CompletableFuture<Consumer<RegistryEvent>> listener = new CompletableFuture<>();
    public final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** Adds an event outside any session. Each event has its own revision, one second after the previous one. */
    public RegistryEvent add(EventType type, String id, InstanceStatus status, long lease, String cause) {
        return add(type, id, status, lease, 0, cause);
    }

    /** Adds an event of a session. */
    public RegistryEvent add(EventType type, String id, InstanceStatus status, long lease, long session, String cause) {
        long sequence = all.size() + 1L;
        if (type == EventType.INSTANCE_REGISTERED || type == EventType.INSTANCE_REPLACED) {
            incarnations.merge(id, sequence, (before, now) -> now);
        }
        long incarnation = incarnations.getOrDefault(id, sequence);
        RegistryEvent event = new RegistryEvent(
                sequence,
                sequence,
                Instant.ofEpochSecond(sequence),
                type,
                "",
                cause,
                actor,
                id.isEmpty() ? Optional.empty() : Optional.of(InstanceKey.of("default", "orders", id)),
                incarnation,
                Optional.ofNullable(status),
                "",
                Optional.empty(),
                lease,
                session,
                type == EventType.LEADER_CHANGED ? sequence : 0,
                Optional.empty(),
                type == EventType.LEADER_CHANGED && sequence > 2
                        ? Optional.of(new Failover("n2", 2, Duration.ofMillis(480), Duration.ofMillis(20), 7))
                        : Optional.empty());
        all.add(event);
        return event;
    }

    @Override
    public Stream<RegistryEvent> list(EventQuery query) {
        queries.add(query);
        if (refusal != null) {
            throw refusal;
        }
        Comparator<RegistryEvent> order = Comparator.comparingLong(RegistryEvent::sequence);
        return all.stream()
                .sorted(query.newestFirst() ? order.reversed() : order)
                .filter(event -> query.fromSequence() == 0
                        || (query.newestFirst()
                                ? event.sequence() <= query.fromSequence()
                                : event.sequence() >= query.fromSequence()))
                .filter(event -> query.types().isEmpty() || query.types().contains(event.type()))
                .filter(event -> query.lease() == 0 || query.lease() == event.lease())
                .filter(event -> query.from().isEmpty()
                        || !event.time().isBefore(query.from().get()))
                .filter(event -> query.service().isEmpty()
                        || event.key().stream()
                                .anyMatch(key -> key.service().equals(query.service())
                                        && (query.id().isEmpty() || key.id().equals(query.id()))));
    }

    @Override
    public EventStream tail(EventQuery query, Consumer<RegistryEvent> to) {
        queries.add(query);
        listener.complete(to);
        return new Feed();
    }

    @Override
    public long append(String kind, String text, Optional<InstanceKey> key) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long begin(EventPair.Name pair, String kind, String text, Optional<InstanceKey> key) {
        pairEvents.add(kind + ": " + text);
        return pairEvents.size();
    }

    @Override
    public long end(EventPair.Name pair, String kind, String text, Optional<InstanceKey> key) {
        pairEvents.add(kind + ": " + text);
        return pairEvents.size();
    }

    @Override
    public CompletableFuture<Long> appendAsync(String kind, String text, Optional<InstanceKey> key) {
        throw new UnsupportedOperationException();
    }

    private final class Feed implements EventStream {
        @Override
        public String token() {
            return "";
        }

        @Override
        public CompletableFuture<EventStream> ready() {
            return CompletableFuture.completedFuture(this);
        }

        @Override
        public CompletableFuture<Void> ended() {
            return ended;
        }

        @Override
        public void close() {}
    }
}
