// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.v1.Event;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A cluster and its place in a series of restores. Each restore founds a cluster with a new id and the next ordinal. Immutable.
 *
 * @param clusterId the id of the cluster
 * @param ordinal 1 for a cluster that was founded without a backup
 * @param origin the restore that founded the cluster; null if there was none, or if it is not known
 */
record Epoch(String clusterId, long ordinal, @Nullable Origin origin) {
    /** No cluster. A hello with its empty id is accepted by every cluster. */
    static final Epoch ANY = new Epoch("", 0, null);

    /** Orders by the ordinal, and restores of the same epoch by their time. */
    static final Comparator<Epoch> BY_AGE = Comparator.comparingLong(Epoch::ordinal)
            .thenComparingLong(epoch -> epoch.origin == null ? 0 : epoch.origin.timeMillis);

    /**
     * A restore.
     *
     * @param clusterId the cluster whose backup was restored
     * @param timeMillis when the new epoch began, on the registry clock
     */
    record Origin(String clusterId, long timeMillis) {
        /** The cause is part of the replicated state, so it is the same in all releases. */
        private static final Pattern CAUSE =
                Pattern.compile("epoch (\\d+) begins with revision \\d+ of epoch \\d+ of cluster ([^;]+);.*");

        /** Reads an event of the type {@code RESTORED}. Empty if it has begun another epoch than this one. */
        static Optional<Origin> of(Event restored, long ordinal) {
            Matcher cause = CAUSE.matcher(restored.getCause());
            return cause.matches() && cause.group(1).equals(Long.toString(ordinal))
                    ? Optional.of(new Origin(cause.group(2), restored.getTimeMillis()))
                    : Optional.empty();
        }
    }

    boolean isRestored() {
        return ordinal > 1;
    }

    /**
     * Returns why this cluster is not proven to succeed the other one, as a predicate for its name; empty if it is. A successor was
     * restored from a backup of the other cluster, or repeats the restore of the other cluster at a later time.
     */
    Optional<String> whyNoSuccessorOf(Epoch other) {
        if (!isRestored()) {
            return Optional.of("was not restored from a backup");
        }
        if (ordinal < other.ordinal) {
            return Optional.of("has the earlier epoch " + ordinal);
        }
        if (origin == null) {
            return Optional.of("does not tell from which cluster it was restored");
        }
        if (origin.clusterId.equals(other.clusterId)) {
            return Optional.empty();
        }
        if (other.origin != null && origin.clusterId.equals(other.origin.clusterId)) {
            return origin.timeMillis > other.origin.timeMillis
                    ? Optional.empty()
                    : Optional.of("is an earlier restore of cluster " + origin.clusterId);
        }
        return Optional.of("was restored from cluster " + origin.clusterId);
    }
}
