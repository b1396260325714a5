// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import dev.muster.core.RegistryState;
import dev.muster.server.replica.LocatedState;
import dev.muster.server.replica.ProgressWaiters;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The callers that wait until this node has applied a log entry or a revision. Thread-safe. */
final class StateWaiters {
    private final String clusterId;
    private final ProgressWaiters revisions;
    private final ProgressWaiters indexes;

    StateWaiters(String clusterId, Supplier<LocatedState> applied) {
        this.clusterId = clusterId;
        this.revisions = new ProgressWaiters(() -> ownRevision(applied.get().state()));
        this.indexes = new ProgressWaiters(() -> applied.get().index());
    }

    CompletableFuture<Void> awaitRevision(long revision) {
        return revisions.await(revision);
    }

    CompletableFuture<Void> awaitIndex(long index) {
        return indexes.await(index);
    }

    void onState(RegistryState state) {
        revisions.onProgress(ownRevision(state));
    }

    void onIndex(long index) {
        indexes.onProgress(index);
    }

    /** Until a restored cluster begins its epoch, the state has a revision of another history, which may be the higher one. */
    private long ownRevision(RegistryState state) {
        return state.clusterId().equals(clusterId) ? state.revision() : 0;
    }
}
