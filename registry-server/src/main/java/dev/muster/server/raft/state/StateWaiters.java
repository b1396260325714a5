// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.state;

import dev.muster.core.RegistryState;
import dev.muster.server.replica.ProgressWaiters;
import dev.muster.server.replica.StateAtLogPosition;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The callers that wait until this node has applied a log entry or a revision. Thread-safe. */
public final class StateWaiters {
    private final String clusterId;
    private final ProgressWaiters revisions;
    private final ProgressWaiters indexes;

    public StateWaiters(String clusterId, Supplier<StateAtLogPosition> applied) {
        this.clusterId = clusterId;
        this.revisions = new ProgressWaiters(() -> ownRevision(applied.get().state()));
        this.indexes = new ProgressWaiters(() -> applied.get().index());
    }

    public CompletableFuture<Void> awaitRevision(long revision) {
        return revisions.await(revision);
    }

    public CompletableFuture<Void> awaitIndex(long index) {
        return indexes.await(index);
    }

    public void onState(RegistryState state) {
        revisions.onProgress(ownRevision(state));
    }

    public void onIndex(long index) {
        indexes.onProgress(index);
    }

    /**
     * Returns the revision of the state, or 0 if it belongs to another cluster. Until a restored cluster begins its
     * epoch, the state has a revision of another history, which may be higher.
     */
    private long ownRevision(RegistryState state) {
        return state.clusterId().equals(clusterId) ? state.revision() : 0;
    }
}
