// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.history;

import dev.muster.core.Rejection;
import dev.muster.core.event.EventRecord;
import dev.muster.core.event.EventRing;
import dev.muster.internal.v1.FetchEventsRequest;
import dev.muster.internal.v1.FetchEventsResponse;
import dev.muster.server.replica.Replica;
import dev.muster.v1.Event;
import dev.muster.v1.Header;
import dev.muster.v1.Reason;
import java.util.ArrayList;
import java.util.List;

/** Reads the events that this node has itself: in the replicated ring, and in its files. Confined to the event loop. */
final class LocalEvents {
    /** The maximum number of events in an answer to another node. */
    private static final int MAX_FETCHED_EVENTS = 1_000;

    private static final long UNKNOWN_AGE = -1;

    private final Replica replica;
    private final EventStore store;

    LocalEvents(Replica replica, EventStore store) {
        this.replica = replica;
        this.store = store;
    }

    /** The epoch of the replica. Fails with UNAVAILABLE if the node does not belong to a cluster yet. */
    Epoch epoch() {
        return store.epoch();
    }

    /** The header of an answer. */
    Header header() {
        return replica.state().header(UNKNOWN_AGE);
    }

    /** The sequence of the newest event in the state of this node. */
    long newest() {
        return ring().lastSequence();
    }

    /** The sequence of the oldest event that this node has; {@link #newest} + 1 if it has none. */
    long oldest() {
        long inRing = ring().firstSequence();
        return store.first() == 0 ? inRing : Math.min(store.first(), inRing);
    }

    /** Where a search for events of this time or later starts. No earlier event on this node can match. */
    long searchStart(long millis) {
        long inFiles = millis == 0 ? 0 : store.searchStart(millis);
        return inFiles == 0 ? oldest() : inFiles;
    }

    /**
     * Reads some consecutive events. Forwards, the result starts with the first one of the range; backwards, it ends
     * with the last one. Returns an empty list if this node does not have that event.
     */
    List<Event> read(SequenceRange range, boolean backwards, int maxEvents) {
        store.writePending();
        EventRing ring = ring();
        long last = backwards
                ? range.last()
                : Math.min(ring.lastSequence(), Math.min(range.last(), range.first() + maxEvents - 1));
        long first = backwards ? Math.max(range.first(), range.last() - maxEvents + 1) : range.first();
        if (last < first || last > ring.lastSequence()) {
            return List.of();
        }
        long required = backwards ? last : first;
        return required >= ring.firstSequence()
                ? readRing(ring, Math.max(first, ring.firstSequence()), last, backwards)
                : store.read(first, last, backwards);
    }

    /** Returns the sequence number from which to read in order to get this node's events of this time or later. */
    long before(long millis) {
        store.writePending();
        long inFiles = store.searchStart(millis);
        long inRing = ring().firstSequence();
        return inFiles == 0 ? inRing : Math.max(1, Math.min(inFiles - 1, inRing));
    }

    /** Returns some consecutive events between two sequence numbers, both inclusive, beginning with the first one that this node has. */
    List<Event> chunk(long first, long last) {
        store.writePending();
        List<Event> events = chunkAt(ceiling(first), last);
        // Fall back to the ring if the files cannot be read.
        return events.isEmpty() ? chunkAt(Math.max(first, ring().firstSequence()), last) : events;
    }

    private List<Event> chunkAt(long first, long last) {
        return first == 0 || first > last ? List.of() : read(new SequenceRange(first, last), false, MAX_FETCHED_EVENTS);
    }

    /** Answers another node. Rejects a request for another epoch, and one without a valid range. */
    FetchEventsResponse fetch(FetchEventsRequest request) {
        Epoch epoch = store.epoch();
        if (!request.getClusterId().equals(epoch.clusterId()) || request.getEpochId() != epoch.id()) {
            throw Rejection.of(
                    Reason.REASON_WRONG_CLUSTER,
                    "cluster_id, epoch_id: another history than that of this node, " + epoch);
        }
        if (request.getFirstSequence() < 1 || request.getLastSequence() < request.getFirstSequence()) {
            throw Rejection.invalid(
                    "first_sequence, last_sequence",
                    request.getFirstSequence() + ", " + request.getLastSequence(),
                    "a range of events");
        }
        SequenceRange range = new SequenceRange(request.getFirstSequence(), request.getLastSequence());
        return FetchEventsResponse.newBuilder()
                .addAllEvents(read(range, request.getBackwards(), MAX_FETCHED_EVENTS))
                .setOldestSequence(oldest())
                .setNewestSequence(newest())
                .setNextSequence(ceiling(range.first()))
                .build();
    }

    /** The lowest sequence on this node that is at least this one, 0 if there is none. */
    private long ceiling(long sequence) {
        EventRing ring = ring();
        long inRing = Math.max(sequence, ring.firstSequence());
        long inFiles = store.ceiling(sequence);
        if (inRing > ring.lastSequence()) {
            return inFiles;
        }
        return inFiles == 0 ? inRing : Math.min(inFiles, inRing);
    }

    /**
     * Reads events from the ring. Stops after a bounded number of bytes, unless {@code complete} requires all events up to
     * {@code last}.
     */
    private static List<Event> readRing(EventRing ring, long first, long last, boolean complete) {
        List<Event> events = new ArrayList<>();
        int bytes = 0;
        for (EventRecord event : ring.from(first)) {
            if (event.sequence() > last || (!complete && bytes > EventReader.CHUNK_BYTES)) {
                break;
            }
            events.add(event.toEvent());
            bytes += event.bytes();
        }
        return events;
    }

    private EventRing ring() {
        return replica.state().events();
    }
}
