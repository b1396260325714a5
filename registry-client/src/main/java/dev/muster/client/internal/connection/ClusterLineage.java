// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.status.EventAndErrorDetails;
import dev.muster.v1.Event;
import dev.muster.v1.Header;
import dev.muster.v1.Restore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A cluster and its place in a series of restores. Each restore founds a cluster with new ids.
 *
 * <p>From feature level 4 on, a restore derives its epoch ordinal and its first revision from the wall clock, so the header of any answer
 * tells which of two restores is the later one. Below that level the ordinal only counts the restores that led to a cluster. Immutable.
 *
 * @param clusterId the id of the cluster; empty if only a header is known
 * @param id the id of the epoch, which each header contains
 * @param ordinal the ordinal of the epoch, which orders restores; 1 for a cluster that was founded without a backup
 * @param revision any revision of the epoch
 * @param origin the restore that founded the cluster; null if there was none, or if it is not known
 */
record ClusterLineage(
        String clusterId,
        long id,
        long ordinal,
        long revision,
        @Nullable Origin origin) {
    /** Stands for no cluster, as before the first answer. */
    static final ClusterLineage NONE = new ClusterLineage("", 0, 0, 0, null);

    /** Orders by the ordinal, and equal ordinals by the time of the restore. */
    static final Comparator<ClusterLineage> BY_AGE = Comparator.comparingLong(ClusterLineage::ordinal)
            .thenComparingLong(epoch -> epoch.isFromClock() ? epoch.revision : 0)
            .thenComparingLong(epoch -> epoch.origin == null ? 0 : epoch.origin.timeMillis);

    /**
     * The lowest revision of an epoch whose position is derived from the wall clock. Such an epoch begins at this value plus the
     * microsecond of the day of the restore; see {@link Header#getEpochId}.
     */
    private static final long MIDNIGHT_REVISION = 10_000_000_000L;

    /**
     * The restore that founded a cluster.
     *
     * @param ancestors the cluster whose backup was restored, followed by those of its own ancestors that are still known
     * @param timeMillis when the new epoch began, on the registry clock
     */
    record Origin(List<String> ancestors, long timeMillis) {
        /**
         * Derives the founding restore of the epoch with this ordinal from the {@code RESTORED} events, which must be ordered oldest
         * first. Empty if there are none, or if the last one began another epoch.
         */
        static Optional<Origin> of(List<Event> restores, long ordinal) {
            List<String> ancestors = new ArrayList<>();
            Event own = null;
            for (Event restored : restores) {
                Optional<Restore> restore = EventAndErrorDetails.restore(restored);
                if (restore.isPresent()) {
                    ancestors.add(0, restore.get().getBackupClusterId());
                    own = restore.get().getEpochOrdinal() == ordinal ? restored : null;
                }
            }
            return Optional.ofNullable(own).map(event -> new Origin(List.copyOf(ancestors), event.getTimeMillis()));
        }
    }

    /**
     * Creates a lineage from the header of a response. A header does not say from which cluster this one was restored, so {@code origin}
     * is null.
     */
    static ClusterLineage of(String clusterId, Header header) {
        return new ClusterLineage(clusterId, header.getEpochId(), header.getEpochOrdinal(), header.getRevision(), null);
    }

    ClusterLineage withOrigin(Origin known) {
        return new ClusterLineage(clusterId, id, ordinal, revision, known);
    }

    boolean isRestored() {
        return ordinal > 1;
    }

    /** The ids of the clusters from which this one is known to descend. */
    List<String> ancestors() {
        return origin == null ? List.of() : origin.ancestors;
    }

    /**
     * Whether both clusters come from restores that derived their position from the wall clock (feature level 4 or higher), and this
     * cluster was restored later.
     */
    boolean isLaterByClockThan(ClusterLineage other) {
        return isFromClock()
                && other.isFromClock()
                && id != other.id
                && (ordinal == other.ordinal ? revision > other.revision : ordinal > other.ordinal);
    }

    /** Whether this epoch issues higher fencing tokens than the other one, judging by their headers. */
    boolean isAbove(ClusterLineage other) {
        return ordinal > other.ordinal || isLaterByClockThan(other);
    }

    /** Whether this cluster descends from the other one, or the two have a common ancestor and this one was restored later. */
    boolean isLaterRestoreOf(ClusterLineage other) {
        if (ancestors().contains(other.clusterId)) {
            return true;
        }
        if (origin == null || other.origin == null || Collections.disjoint(ancestors(), other.ancestors())) {
            return false;
        }
        if (isFromClock() && other.isFromClock()) {
            return isLaterByClockThan(other);
        }
        return origin.timeMillis > other.origin.timeMillis;
    }

    /**
     * Returns why this cluster is not proven to be the successor of the other one; empty if it is. The text is a phrase that follows the
     * name of this cluster in a message. A successor is a {@linkplain #isLaterRestoreOf later restore} whose epoch ordinal is not lower.
     */
    Optional<String> whyNoSuccessorOf(ClusterLineage other) {
        if (!isRestored()) {
            return Optional.of("was not restored from a backup");
        }
        if (ordinal < other.ordinal) {
            return Optional.of("has the earlier epoch " + ordinal);
        }
        if (origin == null) {
            return Optional.of("does not tell from which cluster it was restored");
        }
        if (isLaterRestoreOf(other)) {
            return Optional.empty();
        }
        String relation = other.isLaterRestoreOf(this) ? "is an earlier restore of" : "was restored from";
        return Optional.of(relation + " cluster " + origin.ancestors.get(0));
    }

    private boolean isFromClock() {
        return isRestored() && revision >= MIDNIGHT_REVISION;
    }
}
