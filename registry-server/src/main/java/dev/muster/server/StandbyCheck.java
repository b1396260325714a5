// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import dev.muster.core.EpochPosition;
import dev.muster.core.RegistryState;
import dev.muster.server.founding.StandbySite;
import dev.muster.server.founding.StandbySite.OtherCluster;
import dev.muster.server.raft.Fatal;
import dev.muster.server.raft.StoredEpoch;
import dev.muster.server.replica.Replica;
import dev.muster.server.storage.DataFolder;
import dev.muster.server.storage.Identity;
import dev.muster.server.storage.StorageException;
import dev.muster.server.storage.StorageException.Kind;
import dev.muster.server.task.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Ends this node if its standby site has taken over: if a node there serves a cluster with the same name in a later epoch.
 * Otherwise two clusters would serve clients and issue the same numbers. Immutable.
 */
final class StandbyCheck {
    /** How long a start waits for a site that does not answer. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private final DataFolder folder;
    private final Identity self;
    private final StandbySite standby;

    /** The epoch of the data before the start of the replica. */
    private final Optional<EpochPosition> storedPosition;

    /**
     * Reads the data folder, so the replica must not run yet. {@code self} is the identity of this node, which has to
     * belong to a cluster.
     */
    StandbyCheck(DataFolder folder, Identity self, StandbySite standby) {
        this.folder = folder;
        this.self = self;
        this.standby = standby;
        this.storedPosition = standby.isConfigured() ? StoredEpoch.position(folder) : Optional.empty();
    }

    /**
     * Checks once before the replica of this node starts. Blocks for at most a few seconds.
     *
     * @throws StorageException if the standby site has taken over
     */
    void beforeStart() {
        problem(standby.otherClusters(START_TIMEOUT).join(), storedPosition).ifPresent(problem -> {
            throw new StorageException(Kind.UNUSABLE, problem);
        });
    }

    /** Repeats the check in this loop. */
    void repeat(EventLoop loop, Replica replica, Fatal fatal) {
        loop.every(INTERVAL, () -> {
            var unused = standby.otherClusters(INTERVAL)
                    .thenAcceptAsync(
                            others -> problem(others, position(replica.state()))
                                    .ifPresent(problem -> fatal.end(
                                            Fatal.Cause.REPLACED, problem, new IllegalStateException(problem))),
                            loop);
        });
    }

    /** A replica without a snapshot has no state of its cluster until there is a leader. */
    private Optional<EpochPosition> position(RegistryState state) {
        return state.clusterId().equals(self.clusterId()) ? Optional.of(EpochPosition.of(state)) : storedPosition;
    }

    private Optional<String> problem(List<OtherCluster> others, Optional<EpochPosition> own) {
        return own.flatMap(position -> others.stream()
                .filter(other -> other.position().isOfLaterEpochThan(position))
                .findFirst()
                .map(other -> describe(other, position.ordinal())));
    }

    private String describe(OtherCluster other, long own) {
        long ordinal = other.position().ordinal();
        return "the standby site has taken over cluster " + self.clusterName() + ": node " + other.node() + " at "
                + other.address() + " serves it in epoch " + ordinal + ", and the data of node "
                + self.node() + " is from " + (ordinal == own ? "an earlier restore of that day" : "epoch " + own)
                + "; " + folder.successionInstructions();
    }
}
