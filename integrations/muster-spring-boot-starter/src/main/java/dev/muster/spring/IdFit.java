// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import dev.muster.client.Key;
import dev.muster.client.KeyspaceDetails;
import dev.muster.client.KeyspaceInfo;
import java.util.Map;
import java.util.Optional;

/** Decides whether a keyspace suits the ids that are taken from it, and names the repair. Stateless. */
final class IdFit {
    private static final Map<Class<?>, Key> LARGEST =
            Map.of(Integer.class, Key.of(Integer.MAX_VALUE), Long.class, Key.of(Long.MAX_VALUE));
    /** From this width on, a keyspace has no rate and needs none. */
    private static final int WIDTH_WITH_EPOCH = 96;

    private IdFit() {}

    /** Returns the problem if the keyspace can issue a number that does not fit the type of this id. */
    static Optional<String> ofType(String id, Class<?> type, KeyspaceInfo keyspace) {
        Key largest = LARGEST.get(type);
        if (largest == null || keyspace.max().compareTo(largest) <= 0) {
            return Optional.empty();
        }
        String problem = "@MusterId on " + id + " has the type " + type.getSimpleName() + ", but keyspace "
                + keyspace.name() + " issues numbers up to " + keyspace.max() + " (expected: at most " + largest + ")";
        String widen = "widen the id and its column";
        if (keyspace.next().orElse(keyspace.max()).compareTo(largest) > 0) {
            return Optional.of(problem + ", and its next number is too large already; " + widen
                    + ", or use a new keyspace: " + creation("NEW_NAME", type));
        }
        return Optional.of(problem + ". A restore can jump beyond that, and all inserts then fail; " + widen
                + ", or run 'muster keys update " + keyspace.name() + " --max " + largest + "'");
    }

    /** Returns the problem if the keyspace needs a rate and has none. */
    static Optional<String> ofRate(KeyspaceDetails keyspace, Class<?> narrowest) {
        String name = keyspace.info().name();
        if (keyspace.rate().isPresent() || keyspace.info().width() >= WIDTH_WITH_EPOCH) {
            return Optional.empty();
        }
        return Optional.of("keyspace " + name + " has no rate, so a restore closes it, and by default inserts fail"
                + " during an outage of the registry; run 'muster keys update " + name + rate(narrowest));
    }

    /** No rate that lasts for 100 years fits an int. */
    private static String rate(Class<?> type) {
        return type == Integer.class
                ? " --rate 1', or a higher rate if inserts average more than one a second"
                : " --rate auto'";
    }

    /** Returns the command that creates a keyspace for ids of this type. */
    static String creation(String name, Class<?> type) {
        return "'muster keys create " + name + (type == Integer.class ? " --width 31" : "") + " --start ABOVE_ALL_IDS"
                + rate(type);
    }
}
