// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.history;

import dev.muster.core.Limits;
import dev.muster.v1.Event;
import dev.muster.v1.ListEventsRequest;
import dev.muster.v1.ListEventsResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Collects the events of one page. The page ends when it is full, when the log ends, or after a maximum number of
 * examined events, so that a selective filter does not occupy the event loop for long. Confined to the event loop.
 */
final class EventPage {
    /** The maximum number of events that are compared with the filter for one page. */
    private static final int MAX_EXAMINED = 20_000;

    private final LocalEvents local;
    private final EventReader reader;
    private final Epoch epoch;
    private final EventFilter filter;
    private final boolean backwards;
    private final int size;
    private final ListEventsResponse.Builder page = ListEventsResponse.newBuilder();
    private final CompletableFuture<ListEventsResponse.Builder> result = new CompletableFuture<>();
    private long next;
    private int examined;
    private int bytes;

    EventPage(LocalEvents local, EventReader reader, ListEventsRequest request) {
        this.local = local;
        this.reader = reader;
        this.epoch = local.epoch();
        this.filter = new EventFilter(request.getFilter());
        this.backwards = request.getNewestFirst();
        this.size = request.getPageSize() == 0 ? Limits.DEFAULT_PAGE_SIZE : request.getPageSize();
        this.next = findStart(request);
    }

    CompletableFuture<ListEventsResponse.Builder> read() {
        readChunk();
        return result;
    }

    private long findStart(ListEventsRequest request) {
        if (!request.getPageToken().isEmpty()) {
            return EventToken.decodeText("page_token", request.getPageToken(), epoch);
        }
        if (request.getFromSequence() != 0) {
            return backwards ? Math.min(request.getFromSequence(), local.newest()) : request.getFromSequence();
        }
        return backwards ? local.newest() : local.searchStart(filter.fromMillis());
    }

    private void readChunk() {
        if (next < 1 || next > local.newest()) {
            finish(false);
            return;
        }
        SequenceRange range = backwards
                ? new SequenceRange(Math.max(1, next - EventReader.CHUNK_EVENTS + 1), next)
                : new SequenceRange(next, local.newest());
        var _ = reader.read(range, backwards).whenComplete(this::handleChunk);
    }

    private void handleChunk(@Nullable List<Event> events, @Nullable Throwable failure) {
        try {
            if (events == null) {
                handleFailure(failure);
            } else if (addMatching(events)) {
                finish(true);
            } else if (filter.isPast(events.get(backwards ? 0 : events.size() - 1), backwards)) {
                finish(false);
            } else {
                readChunk();
            }
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
        }
    }

    /** Adds the matching events to the page. Returns whether the page ends with one of them. */
    private boolean addMatching(List<Event> events) {
        for (int i = 0; i < events.size(); i++) {
            Event event = events.get(backwards ? events.size() - 1 - i : i);
            if (filter.matches(event)) {
                page.addEvents(event);
                bytes += event.getSerializedSize();
            }
            next = event.getSequence() + (backwards ? -1 : 1);
            examined++;
            if (page.getEventsCount() == size || bytes > Limits.MAX_FRAME_BYTES || examined >= MAX_EXAMINED) {
                return true;
            }
        }
        return false;
    }

    /** Fails the page, unless it is read newest first and has reached the oldest retained event, which ends the list normally. */
    private void handleFailure(@Nullable Throwable failure) {
        Throwable cause = EventReader.causeOf(failure);
        if (backwards && EventReader.isNotRetained(cause)) {
            finish(false);
        } else {
            result.completeExceptionally(cause);
        }
    }

    private void finish(boolean more) {
        boolean hasNext = more && next >= 1 && next <= local.newest();
        result.complete(page.setNextPageToken(hasNext ? EventToken.encodeText(epoch, next) : "")
                .setOldestSequence(local.oldest())
                .setNewestSequence(local.newest()));
    }
}
