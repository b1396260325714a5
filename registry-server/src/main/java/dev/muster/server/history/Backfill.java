// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.history;

import dev.muster.v1.Event;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Fills gaps in the files of a node with events from other nodes, one request at a time. Gaps exist after the loss of a
 * disk, after the installation of a snapshot, and after damage to a file. Does not request an event again if all other
 * members have answered that they do not have it. Confined to the event loop.
 */
final class Backfill {
    private final RemoteEvents remote;
    private final Retention retention;
    private final Executor loop;
    private final Consumer<List<Event>> writer;
    /** The ranges of event sequence numbers that no member has. Each entry maps the first number of a range to its last one. */
    private final NavigableMap<Long, Long> unavailable = new TreeMap<>();
    /** The lowest sequence to fetch. */
    private long start = 1;

    private boolean requesting;

    /** Creates a backfill. {@code writer} adds fetched events to the files; it gets an empty list if no member has the events of a gap. */
    Backfill(RemoteEvents remote, Retention retention, Executor loop, Consumer<List<Event>> writer) {
        this.remote = remote;
        this.retention = retention;
        this.loop = loop;
        this.writer = writer;
    }

    /** Ignores all events before this one from now on, because their retention has expired. */
    void startAt(long sequence) {
        start = Math.max(start, sequence);
        unavailable.headMap(start).clear();
    }

    /**
     * Requests the events of the lowest gap, unless a request is in progress. Events that are newer than the last one in the
     * files do not count as a gap, because this node writes them itself.
     */
    void fetchNextGap(Epoch epoch, EventFiles files, long nowMillis) {
        long newest = files.last();
        start = Math.max(start, newest - retention.events() + 1);
        if (files.bytes() >= retention.bytes()) {
            start = Math.max(start, files.first());
        }
        SequenceRange gap = findGap(files, newest);
        if (!requesting && gap != null) {
            requesting = true;
            long oldestMillis = nowMillis - retention.age().toMillis();
            var _ = remote.read(epoch, gap, false)
                    .thenAcceptAsync(answer -> handleAnswer(gap, answer, oldestMillis), loop);
        }
    }

    private void handleAnswer(SequenceRange gap, RemoteEvents.Answer answer, long oldestMillis) {
        requesting = false;
        List<Event> events = answer.events();
        if (!events.isEmpty()) {
            List<Event> retained = events.stream()
                    .filter(event -> event.getTimeMillis() >= oldestMillis)
                    .toList();
            int expired = events.size() - retained.size();
            if (expired > 0) {
                markUnavailable(gap.first(), gap.first() + expired - 1);
            }
            writer.accept(retained);
        } else if (answer.complete()) {
            markUnavailable(gap.first(), answer.next() == 0 ? gap.last() : Math.min(gap.last(), answer.next() - 1));
            writer.accept(List.of());
        }
    }

    private void markUnavailable(long first, long last) {
        unavailable.merge(first, last, Math::max);
    }

    /** Returns the lowest gap in the files without its unavailable parts, or null if there is none. */
    private @Nullable SequenceRange findGap(EventFiles files, long newest) {
        long next = start;
        while (true) {
            SequenceRange gap = files.firstGap(next, newest);
            if (gap == null) {
                return null;
            }
            Map.Entry<Long, Long> before = unavailable.floorEntry(gap.first());
            if (before == null || before.getValue() < gap.first()) {
                Long after = unavailable.higherKey(gap.first());
                return after == null || after > gap.last() ? gap : new SequenceRange(gap.first(), after - 1);
            }
            next = before.getValue() + 1;
        }
    }
}
