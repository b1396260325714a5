// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.client;

import dev.muster.core.LockInstanceNames;
import dev.muster.core.LockState;
import dev.muster.core.RegistryState;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.lock.LockHold;
import dev.muster.testing.history.Listing;
import dev.muster.testing.history.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** When the locks of one cluster were not free. It compares states, because the grants of busy locks have no events. Not thread-safe. */
final class LockTruth {
    /** One holder of a lock. */
    record Grant(String lock, long token) {}

    private static final class Entry {
        private final Grant grant;
        private final String contender;
        private final long from;
        private long revoked = Span.OPEN;
        private long until = Span.OPEN;

        Entry(LockState lock, long from) {
            this.grant = new Grant(lock.name(), lock.token());
            this.contender = lock.holder().contender();
            this.from = from;
        }
    }

    private final List<Entry> entries = new ArrayList<>();
    private final Map<String, Entry> current = new TreeMap<>();

    /** Records the state after a committed entry. */
    void advance(RegistryState state, long now) {
        Set<String> names = new TreeSet<>(current.keySet());
        for (ServiceEntry service : state.catalog().servicesAfter(LockInstanceNames.NAMESPACE, "")) {
            if (!service.namespace().equals(LockInstanceNames.NAMESPACE)) {
                break;
            }
            if (service.instance(LockInstanceNames.HOLDER) != null) {
                names.add(service.service());
            }
        }
        for (LockHold hold : state.locks().all()) {
            names.add(hold.name());
        }
        names.forEach(name -> advance(LockState.of(state, name), now));
    }

    private void advance(LockState lock, long now) {
        Entry entry = current.get(lock.name());
        if (entry != null && !(lock.hasHolder() && lock.token() == entry.grant.token())) {
            entry.until = now;
            current.remove(lock.name());
            entry = null;
        }
        if (entry == null && lock.hasHolder()) {
            entry = new Entry(lock, now);
            current.put(lock.name(), entry);
            entries.add(entry);
        }
        if (entry != null && lock.isRevoked()) {
            entry.revoked = Math.min(entry.revoked, now);
        }
    }

    /** The names of the locks that are not free. */
    List<String> names() {
        return List.copyOf(current.keySet());
    }

    /** {@code removed} has the grants that an operator has asked to end without waiting for their holders. */
    List<Listing> listings(int epoch, Set<Grant> removed) {
        return entries.stream()
                .map(entry -> new Listing(
                        entry.grant.lock(),
                        epoch,
                        entry.grant.token(),
                        new Span(entry.from, entry.until),
                        removed.contains(entry.grant),
                        entry.revoked,
                        entry.contender))
                .toList();
    }
}
