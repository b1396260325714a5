// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.client;

import dev.muster.client.InstanceKey;
import dev.muster.core.LockInstanceNames;
import dev.muster.core.LockState;
import dev.muster.core.RegistryState;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.event.EventRecord;
import dev.muster.testing.history.Change;
import dev.muster.testing.history.Listing;
import dev.muster.testing.history.Span;
import dev.muster.v1.Event;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** What the clusters of a run have committed, and when: the truth by which clients are judged. Not thread-safe. */
final class Truth {
    private static final int TOKEN_SHIFT = 48;

    private final LongSupplier clock;
    private final List<Epoch> epochs = new ArrayList<>();
    private final List<Long> terms = new ArrayList<>();
    private final List<Entry> entries = new ArrayList<>();
    private final Set<Incarnation> removed = new HashSet<>();
    private final Set<LockTruth.Grant> removedLocks = new HashSet<>();

    /** One registration of an instance that is no lock. */
    record Incarnation(InstanceKey key, long number) {}

    /** The time for which a cluster listed an incarnation. */
    private static final class Entry {
        private final Incarnation incarnation;
        private final int epoch;
        private final long from;
        private long until = Span.OPEN;

        Entry(Incarnation incarnation, int epoch, long from) {
            this.incarnation = incarnation;
            this.epoch = epoch;
            this.from = from;
        }
    }

    /** One cluster. */
    private final class Epoch {
        private final int index = epochs.size();
        private final long began = clock.getAsLong();
        private final List<Change> changes = new ArrayList<>();
        /** For each service, the time of each revision that has changed it. */
        private final Map<String, NavigableMap<Long, Long>> changeTimes = new HashMap<>();

        private final Map<InstanceKey, Entry> listed = new LinkedHashMap<>();
        private final LockTruth locks = new LockTruth();
        private RegistryState state;

        Epoch(RegistryState first) {
            state = first;
            terms.add(began);
            locks.advance(first, began);
            for (ServiceEntry service : first.catalog().services()) {
                for (InstanceRecord instance : service.instances()) {
                    InstanceKey key = InstanceKey.of(service.namespace(), service.service(), instance.id());
                    change(new Incarnation(key, instance.incarnation()), instance.modifyRevision(), true);
                }
            }
        }

        void advance(RegistryState next) {
            if (next.term() > state.term()) {
                terms.add(clock.getAsLong());
            }
            if (next.term() >= state.term() && next.revision() >= state.revision()) {
                for (EventRecord event : next.events().from(state.events().lastSequence() + 1)) {
                    apply(event.toEvent());
                }
                locks.advance(next, clock.getAsLong());
                state = next;
            }
        }

        private void apply(Event event) {
            InstanceKey key = InstanceKey.of(
                    event.getKey().getNamespace(),
                    event.getKey().getService(),
                    event.getKey().getId());
            Incarnation incarnation = new Incarnation(key, event.getIncarnation());
            switch (event.getType()) {
                case EVENT_TYPE_INSTANCE_REGISTERED, EVENT_TYPE_INSTANCE_REPLACED, EVENT_TYPE_INSTANCE_UPDATED ->
                    change(incarnation, event.getRevision(), true);
                case EVENT_TYPE_INSTANCE_DEREGISTERED, EVENT_TYPE_INSTANCE_EXPIRED ->
                    change(incarnation, event.getRevision(), false);
                default -> {}
            }
        }

        private void change(Incarnation incarnation, long revision, boolean present) {
            InstanceKey key = incarnation.key();
            if (key.namespace().equals(LockInstanceNames.NAMESPACE)) {
                return;
            }
            long now = clock.getAsLong();
            changes.add(new Change(revision, key.service(), key.id(), present));
            changeTimes
                    .computeIfAbsent(key.service(), service -> new TreeMap<>())
                    .put(revision, now);
            Entry before = listed.get(key);
            if (before != null && !(present && before.incarnation.equals(incarnation))) {
                before.until = now;
                listed.remove(key);
            }
            if (present && !listed.containsKey(key) && !key.service().equals(Writer.SERVICE)) {
                Entry entry = new Entry(incarnation, index, now);
                listed.put(key, entry);
                entries.add(entry);
            }
        }
    }

    Truth(LongSupplier clock) {
        this.clock = clock;
    }

    /** Records the state after a committed entry. */
    void committed(RegistryState state) {
        for (Epoch epoch : epochs) {
            if (epoch.state.epochId() == state.epochId()) {
                epoch.advance(state);
                return;
            }
        }
        if (!state.clusterId().isEmpty()) {
            epochs.add(new Epoch(state));
        }
    }

    /** Records that an operator asks to remove an incarnation. */
    void removing(Incarnation incarnation) {
        removed.add(incarnation);
    }

    /** Records that an operator asks to end a lock without waiting for its holder. */
    void removing(LockState lock) {
        removedLocks.add(new LockTruth.Grant(lock.name(), lock.token()));
    }

    /** The locks of the newest cluster that are not free. */
    List<LockState> currentLocks() {
        if (epochs.isEmpty()) {
            return List.of();
        }
        Epoch newest = epochs.get(newestEpoch());
        return newest.locks.names().stream()
                .map(name -> LockState.of(newest.state, name))
                .toList();
    }

    /** The number of clusters that have begun. */
    int epochCount() {
        return epochs.size();
    }

    /** The index of the last cluster; 0 before the first one, too. */
    int newestEpoch() {
        return Math.max(0, epochs.size() - 1);
    }

    /** Returns the index of the epoch with this id. */
    int epoch(long epochId) {
        return epochs.stream()
                .filter(epoch -> epoch.state.epochId() == epochId)
                .findFirst()
                .orElseThrow(
                        () -> new AssertionError("an answer of epoch " + epochId + " (expected: one that has begun)"))
                .index;
    }

    /** The last state of an epoch. */
    RegistryState state(int epoch) {
        return epochs.get(epoch).state;
    }

    /** The changes of instances in an epoch, beginning with those that a backup has brought. */
    List<Change> changes(int epoch) {
        return epochs.get(epoch).changes;
    }

    /** The running registrations that the newest cluster lists. */
    List<Incarnation> listed() {
        return epochs.isEmpty()
                ? List.of()
                : epochs.get(newestEpoch()).listed.values().stream()
                        .map(entry -> entry.incarnation)
                        .toList();
    }

    /** Whether the newest cluster has this incarnation from a backup of an earlier one. */
    boolean isRestored(Incarnation incarnation) {
        return entries.stream().anyMatch(entry -> entry.incarnation.equals(incarnation) && entry.epoch < newestEpoch());
    }

    /** Returns since when the list of a service at this position is outdated; empty if it is current. */
    Optional<Long> outdatedSince(String service, int epoch, long revision) {
        return epoch < newestEpoch()
                ? Optional.of(epochs.get(epoch + 1).began)
                : Optional.ofNullable(epochs.get(epoch).changeTimes.get(service))
                        .map(times -> times.higherEntry(revision))
                        .map(Map.Entry::getValue);
    }

    List<Long> restores() {
        return epochs.stream().skip(1).map(epoch -> epoch.began).toList();
    }

    List<Long> terms() {
        return terms;
    }

    List<Listing> locks() {
        return epochs.stream()
                .flatMap(epoch -> epoch.locks.listings(epoch.index, removedLocks).stream())
                .toList();
    }

    List<Listing> registrations() {
        return entries.stream().map(this::listing).toList();
    }

    private Listing listing(Entry entry) {
        InstanceKey key = entry.incarnation.key();
        return new Listing(
                key.service() + "/" + key.id(),
                entry.epoch,
                (state(entry.epoch).epochOrdinal() << TOKEN_SHIFT) + entry.incarnation.number(),
                new Span(entry.from, entry.until),
                removed.contains(entry.incarnation));
    }
}
