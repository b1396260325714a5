// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.history;

import dev.muster.core.RegistryState;
import dev.muster.core.event.EventRecord;
import dev.muster.core.event.EventRing;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaException;
import dev.muster.v1.Event;
import dev.muster.v1.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the events of a replica in {@link EventFiles}.
 *
 * <p>The files are a cache with the key (epoch, sequence) and no part of the replicated state. The store only adds
 * events that the files do not have yet, and reads missing ones from the ring or from other nodes. Every node therefore
 * has the same event for a sequence, or none. If the disk fails, the store reports it once, works without files, and
 * tries again at the next write.
 *
 * <p>The files are fsynced whenever the number of unsynced events reaches half the capacity of the ring.
 *
 * <p>Confined to the event loop.
 */
final class EventStore {
    private final Replica replica;
    private final EventHistory.Options options;
    private final PendingEvents pending;
    private final Backfill backfill;

    private @Nullable Epoch epoch;
    private @Nullable EventFiles files;
    private boolean failing;

    EventStore(
            Replica replica, EventHistory.Options options, PendingEvents pending, RemoteEvents remote, Executor loop) {
        this.replica = replica;
        this.options = options;
        this.pending = pending;
        this.backfill = new Backfill(remote, options.retention(), loop, this::appendFetched);
    }

    /** The epoch of the replica. Fails with UNAVAILABLE if the node does not belong to a cluster yet. */
    Epoch epoch() {
        Epoch current = epoch;
        if (current == null || !Epoch.of(replica.state()).equals(current)) {
            writePending();
            current = epoch;
        }
        if (current == null) {
            throw ReplicaException.of(
                    Reason.REASON_UNAVAILABLE,
                    "node " + replica.node() + " is not a member of a cluster yet; try again");
        }
        return current;
    }

    /** The lowest sequence in the files, 0 if they are empty. */
    long first() {
        EventFiles current = files;
        return current == null ? 0 : current.first();
    }

    /** The lowest sequence in the files that is at least this one, 0 if there is none. */
    long ceiling(long sequence) {
        EventFiles current = files;
        return current == null ? 0 : current.ceiling(sequence);
    }

    /**
     * The sequence number at which a search of the files for events of this time or later starts; 0 if all events in the files
     * are older, or if there are no files.
     */
    long searchStart(long millis) {
        EventFiles current = files;
        return current == null ? 0 : current.searchStart(millis);
    }

    /**
     * Reads consecutive events between two sequences, both inclusive. Forwards, the result starts with the first one,
     * and its size is bounded; backwards, it ends with the last one. Returns an empty list if that event is not in the
     * files.
     */
    List<Event> read(long first, long last, boolean backwards) {
        EventFiles current = files;
        long required = backwards ? last : first;
        if (current == null || current.ceiling(required) != required) {
            return List.of();
        }
        List<Event> events = new ArrayList<>();
        boolean successful = attempt(() -> events.addAll(
                backwards
                        ? current.read(Math.max(first, current.segmentStart(last)), last, Integer.MAX_VALUE)
                        : current.read(first, last, EventReader.CHUNK_BYTES)));
        boolean complete = successful
                && (!backwards
                        || (!events.isEmpty() && events.get(events.size() - 1).getSequence() == last));
        return complete ? events : List.of();
    }

    /** Writes the events that were applied since the last call. Opens new files if the epoch has changed. */
    void writePending() {
        RegistryState state = replica.state();
        if (state.clusterId().isEmpty()) {
            return;
        }
        Epoch current = Epoch.of(state);
        if (!current.equals(epoch)) {
            epoch = current;
            files = null;
        }
        List<List<EventRecord>> applied = pending.take();
        boolean written = options.folder().isPresent()
                && attempt(() -> write(options.folder().get(), current, state.events(), applied));
        if (written && failing) {
            failing = false;
            options.reports().accept("the event files can be written again");
        }
    }

    /** Writes pending events, deletes expired files, and fetches missing events from other nodes. */
    void tick() {
        writePending();
        EventFiles current = files;
        if (current != null && !failing && attempt(() -> deleteExpired(current))) {
            fetchNextGap();
        }
    }

    private void write(Path folder, Epoch current, EventRing ring, List<List<EventRecord>> applied) throws IOException {
        EventFiles target = files;
        if (target == null) {
            target = EventFiles.open(folder, current, options.retention(), options.reports());
            files = target;
        }
        for (List<EventRecord> events : applied) {
            appendFromRing(target, ring, events.get(0).sequence());
            target.append(events);
        }
        appendFromRing(target, ring, ring.lastSequence() + 1);
        // After a power loss, the node restores the ring from its newest snapshot and its log. Events that the ring
        // still has can therefore wait for their fsync.
        target.sync(replica.state().settings().getMaxEvents() / 2);
    }

    /**
     * Appends the events of the ring that are newer than the last one in the files, up to the sequence number {@code end} (exclusive).
     */
    private static void appendFromRing(EventFiles target, EventRing ring, long end) throws IOException {
        if (target.last() + 1 >= end) {
            return;
        }
        List<EventRecord> missing = new ArrayList<>();
        for (EventRecord event : ring.from(target.last() + 1)) {
            if (event.sequence() < end) {
                missing.add(event);
            }
        }
        target.append(missing);
    }

    private void deleteExpired(EventFiles current) throws IOException {
        if (current.deleteExpired(replica.state().clockMillis())) {
            backfill.startAt(current.first());
        }
    }

    private void fetchNextGap() {
        Epoch currentEpoch = epoch;
        EventFiles current = files;
        if (currentEpoch != null && current != null && !failing) {
            backfill.fetchNextGap(currentEpoch, current, replica.state().clockMillis());
        }
    }

    /**
     * Writes events from another node, with an fsync: this node's ring does not have them, and the other node may lose
     * its disk next.
     */
    private void appendFetched(List<Event> events) {
        EventFiles current = files;
        List<EventRecord> records = events.stream().map(EventRecord::of).toList();
        boolean written = current != null
                && attempt(() -> {
                    current.append(records);
                    current.sync(1);
                });
        if (written) {
            fetchNextGap();
        }
    }

    /** Returns whether the access to the files succeeded. Reports the first of consecutive failures. */
    private boolean attempt(FileAccess access) {
        try {
            access.run();
            return true;
        } catch (IOException failure) {
            if (!failing) {
                failing = true;
                options.reports()
                        .accept("the event files cannot be written or read, so only the newest events are available: "
                                + failure);
            }
            return false;
        }
    }

    @FunctionalInterface
    private interface FileAccess {
        void run() throws IOException;
    }
}
