// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import dev.muster.client.Key;
import dev.muster.client.KeyspaceDetails;
import dev.muster.client.KeyspaceInfo;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Checks whether a keyspace suits the ids that are taken from it, and suggests a fix if not. Stateless. */
final class KeyspaceFitCheck {
    private static final Map<Class<?>, Key> LARGEST =
            Map.of(Integer.class, Key.of(Integer.MAX_VALUE), Long.class, Key.of(Long.MAX_VALUE));
    /**
     * The keyspace width in bits from which each number contains the id of the cluster's epoch, which changes with a restore. Such a
     * keyspace has no rate and needs none.
     */
    private static final int WIDTH_WITH_EPOCH = 96;

    private static final Duration SHORTEST_LIFE = Duration.ofDays(3_650);

    private KeyspaceFitCheck() {}

    /** Returns the problem if the keyspace can issue a number that does not fit the type of this id. */
    static Optional<String> ofType(String id, Class<?> type, KeyspaceDetails details) {
        KeyspaceInfo keyspace = details.info();
        Key largest = LARGEST.get(type);
        if (largest == null || keyspace.max().compareTo(largest) <= 0) {
            return Optional.empty();
        }
        String problem = "@MusterId on " + id + " has the type " + type.getSimpleName() + ", but keyspace "
                + keyspace.name() + " issues numbers up to " + keyspace.max() + " (expected: at most " + largest + ")";
        boolean isBeyond = keyspace.next().orElse(keyspace.max()).compareTo(largest) > 0;
        String effect = isBeyond
                ? ", and its next number is too large already"
                : ". A restore can jump beyond that, and all inserts then fail";
        String repair = isBeyond || reachesSoon(details, largest)
                ? "use a new keyspace: " + creation("NEW_NAME", type)
                : "run 'muster keys update " + keyspace.name() + " --max " + largest + "'";
        return Optional.of(problem + effect + "; widen the id and its column, or " + repair);
    }

    /**
     * Returns whether the keyspace's ceiling, the issuing limit that rises at the keyspace's rate, would pass {@code max} within
     * {@link #SHORTEST_LIFE}. Lowering the keyspace's maximum to {@code max} is then no fix: a rate can never be lowered, and a
     * restore closes a keyspace whose ceiling has passed its maximum.
     */
    private static boolean reachesSoon(KeyspaceDetails keyspace, Key max) {
        return keyspace.rate()
                .map(rate -> BigInteger.valueOf(rate.perSecond())
                        .multiply(BigInteger.valueOf(SHORTEST_LIFE.toSeconds()))
                        .add(rate.ceiling().toBigInteger()))
                .filter(ceiling -> ceiling.compareTo(max.toBigInteger()) > 0)
                .isPresent();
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

    /**
     * Returns the end of a suggested command, with the rate option. An int gets an explicit rate, because no rate that lasts for
     * 100 years fits it.
     */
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
