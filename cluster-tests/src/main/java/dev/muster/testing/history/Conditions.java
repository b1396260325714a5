// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.history;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * When the registry and its clients were able to work. Immutable.
 *
 * @param working when a majority of the newest cluster worked, and no other cluster did
 * @param healthy for each client, when it ran and could reach that majority
 * @param impatient the clients whose request timeout is too short to outlast a node that hangs
 * @param restores when each restored cluster began
 * @param terms when each leader of the registry began
 * @param repairs when a fault of a node or of the network ended
 */
public record Conditions(
        Periods working,
        Map<String, Periods> healthy,
        Set<String> impatient,
        List<Long> restores,
        List<Long> terms,
        List<Long> repairs) {
    /** Returns when the cluster of this epoch was the newest one. */
    public Span epoch(int epoch) {
        return new Span(
                epoch == 0 ? 0 : restores.get(epoch - 1), epoch < restores.size() ? restores.get(epoch) : Span.OPEN);
    }

    /** Returns when the newest cluster listed this key. */
    public Periods listed(String key, List<Listing> listings) {
        return Periods.of(listings.stream()
                .filter(listing -> listing.key().equals(key))
                .map(listing -> new Span(
                        listing.span().from(),
                        Math.min(listing.span().until(), epoch(listing.epoch()).until()))));
    }

    /** Returns the moments at which a leader began. */
    public Periods elections() {
        return moments(terms.stream());
    }

    /**
     * Returns when leases ran out undisturbed. A new leader starts their time again, and so can a keep-alive that the network has held
     * back until a repair, or until a client is healthy again.
     */
    public Periods steady() {
        Stream<Long> recoveries = healthy.values().stream()
                .flatMap(periods -> periods.spans().stream().skip(1))
                .map(Span::from);
        return working.minus(elections()).minus(moments(Stream.concat(recoveries, repairs.stream())));
    }

    private static Periods moments(Stream<Long> times) {
        return Periods.of(times.map(time -> new Span(time - 1, time)));
    }
}
