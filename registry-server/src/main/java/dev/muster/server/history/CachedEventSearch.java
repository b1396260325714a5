// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.history;

import dev.muster.reserved.ReservedNames;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.Instance;
import dev.muster.v1.ListEventsRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Finds the newest events that match a filter, in everything that the nodes retain. Such a search can read a million events,
 * so its result is kept, and the next search with the same criteria reads only the events since then. Confined to the event
 * loop; after each page, other tasks can run.
 *
 * <p>There is no index of events by service, because it would cost memory and disk for a rare kind of query.
 */
final class CachedEventSearch {
    /** The maximum number of events that a search returns. */
    static final int MAX_EVENTS = 5_000;

    private static final int MAX_KEPT_RESULTS = 100;
    private static final int MAX_KEPT_EVENTS = 20_000;

    /**
     * The limit of the result cache in bytes of encoded events; a removal event contains the whole instance. The newest result is kept
     * at any size.
     */
    private static final int MAX_KEPT_BYTES = 4 * 1024 * 1024;

    private static final int PAGE_SIZE = 1_000;

    /** The types of events that remove an instance and carry its last data. */
    private static final Set<EventType> REMOVALS = EnumSet.of(
            EventType.EVENT_TYPE_INSTANCE_DEREGISTERED,
            EventType.EVENT_TYPE_INSTANCE_EXPIRED,
            EventType.EVENT_TYPE_INSTANCE_FENCED);

    /** What a search looks for: events that match the filter, up to a revision. */
    record Criteria(dev.muster.v1.EventFilter filter, long maxRevision) {}

    /** A cached search result: the matching events up to the sequence {@code newest}, newest first. */
    private record Result(Epoch epoch, long newest, List<Event> events, long bytes) {}

    private final LocalEvents local;
    private final EventReader reader;
    private final Executor loop;
    /** The LRU cache of results; the most recently used one is last. */
    private final Map<Criteria, Result> results = new LinkedHashMap<>();

    /** The latest unfinished search for each set of criteria. */
    private final Map<Criteria, CompletableFuture<List<Event>>> searches = new HashMap<>();

    CachedEventSearch(LocalEvents local, EventReader reader, Executor loop) {
        this.local = local;
        this.reader = reader;
        this.loop = loop;
    }

    /** Returns the newest retained events that match the criteria, at most {@link #MAX_EVENTS}, the newest one first. */
    CompletableFuture<List<Event>> find(Criteria criteria) {
        // Equal searches run one after the other, so that later ones reuse the result of the first.
        CompletableFuture<List<Event>> before = searches.get(criteria);
        CompletableFuture<List<Event>> search = before == null
                ? start(criteria)
                : before.exceptionally(failure -> List.of()).thenComposeAsync(ended -> start(criteria), loop);
        searches.put(criteria, search);
        return search.whenCompleteAsync((events, failure) -> searches.remove(criteria, search), loop);
    }

    private CompletableFuture<List<Event>> start(Criteria criteria) {
        Result known = results.get(criteria);
        Epoch epoch = local.epoch();
        long newest = local.newest();
        return (known == null || !known.epoch().equals(epoch)
                        ? search(criteria, newest)
                        : continued(criteria, known, newest))
                .whenCompleteAsync(
                        (events, failure) -> {
                            results.remove(criteria);
                            if (failure == null) {
                                results.put(
                                        criteria,
                                        new Result(
                                                epoch,
                                                newest,
                                                events,
                                                events.stream()
                                                        .mapToLong(Event::getSerializedSize)
                                                        .sum()));
                                removeOldest();
                            }
                        },
                        loop);
    }

    private CompletableFuture<List<Event>> search(Criteria criteria, long newest) {
        ListEventsRequest request =
                request(criteria).setFromSequence(newest).setNewestFirst(true).build();
        return readPages(criteria, request, newest, new ArrayList<>());
    }

    /** Adds the events since the last search. Starts over if these are not retained any more. */
    private CompletableFuture<List<Event>> continued(Criteria criteria, Result known, long newest) {
        if (known.newest() == newest) {
            return CompletableFuture.completedFuture(known.events());
        }
        ListEventsRequest request =
                request(criteria).setFromSequence(known.newest() + 1).build();
        return readPages(criteria, request, newest, new ArrayList<>())
                .thenApply(added -> {
                    Collections.reverse(added);
                    added.addAll(known.events());
                    keepNewest(added, true);
                    return added;
                })
                .exceptionallyComposeAsync(failure -> search(criteria, newest), loop);
    }

    private static ListEventsRequest.Builder request(Criteria criteria) {
        return ListEventsRequest.newBuilder().setFilter(criteria.filter()).setPageSize(PAGE_SIZE);
    }

    /** Reads pages until the last one, or until there are enough events. Ignores events after the newest one. */
    private CompletableFuture<List<Event>> readPages(
            Criteria criteria, ListEventsRequest request, long newest, List<Event> found) {
        return new EventPage(local, reader, request)
                .read()
                .thenComposeAsync(
                        page -> {
                            for (Event event : page.getEventsList()) {
                                if (event.getSequence() <= newest && event.getRevision() <= criteria.maxRevision()) {
                                    found.add(compact(event));
                                }
                            }
                            keepNewest(found, request.getNewestFirst());
                            boolean isLast = page.getNextPageToken().isEmpty()
                                    || (request.getNewestFirst() && found.size() == MAX_EVENTS);
                            return isLast
                                    ? CompletableFuture.completedFuture(found)
                                    : readPages(
                                            criteria,
                                            request.toBuilder()
                                                    .setPageToken(page.getNextPageToken())
                                                    .build(),
                                            newest,
                                            found);
                        },
                        loop);
    }

    private static void keepNewest(List<Event> events, boolean newestFirst) {
        int excess = events.size() - MAX_EVENTS;
        if (excess > 0) {
            int first = newestFirst ? MAX_EVENTS : 0;
            events.subList(first, first + excess).clear();
        }
    }

    /**
     * Strips the previous instance from an event other than a removal. An update keeps only whether the instance had a check, and
     * whether it was in maintenance.
     */
    private static Event compact(Event event) {
        if (!event.hasPast() || REMOVALS.contains(event.getType())) {
            return event;
        }
        Event.Builder compact = event.toBuilder().clearPast();
        if (event.getType() == EventType.EVENT_TYPE_INSTANCE_UPDATED) {
            Instance before = event.getPast().getInstance();
            if (before.containsMetadata(ReservedNames.CHECK)) {
                compact.getPastBuilder().getInstanceBuilder().putMetadata(ReservedNames.CHECK, "");
            }
            if (before.getOverrides().getMaintenance()) {
                compact.getPastBuilder()
                        .getInstanceBuilder()
                        .getOverridesBuilder()
                        .setMaintenance(true);
            }
        }
        return compact.build();
    }

    private void removeOldest() {
        int events = results.values().stream()
                .mapToInt(result -> result.events().size())
                .sum();
        long bytes = results.values().stream().mapToLong(Result::bytes).sum();
        Iterator<Result> oldest = results.values().iterator();
        while (results.size() > MAX_KEPT_RESULTS
                || events > MAX_KEPT_EVENTS
                || (bytes > MAX_KEPT_BYTES && results.size() > 1)) {
            Result removed = oldest.next();
            events -= removed.events().size();
            bytes -= removed.bytes();
            oldest.remove();
        }
    }
}
