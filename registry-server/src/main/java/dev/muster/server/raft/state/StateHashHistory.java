// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.state;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.muster.core.RegistryState;
import dev.muster.server.replica.StateHashAt;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Records the state hash at every {@value #INTERVAL}th log index and keeps the newest {@value #CAPACITY} hashes. All
 * nodes record at the same indexes, so two nodes can be compared although they rarely have applied the same entry at
 * the same moment. Thread-safe.
 */
public final class StateHashHistory {
    public static final int INTERVAL = 256;
    static final int CAPACITY = 64;

    @GuardedBy("this")
    private final ArrayDeque<StateHashAt> hashes = new ArrayDeque<>(CAPACITY);

    /** Records the hash of the state after this entry if the index is due. Indexes must be ascending. */
    void record(long index, RegistryState state) {
        if (index > 0 && index % INTERVAL == 0) {
            add(new StateHashAt(index, state.contentHash()));
        }
    }

    private synchronized void add(StateHashAt hash) {
        if (hashes.size() == CAPACITY) {
            hashes.removeFirst();
        }
        hashes.addLast(hash);
    }

    /** Removes all hashes. Called when the state was replaced by a snapshot of another node. */
    synchronized void clear() {
        hashes.clear();
    }

    /** The recorded hashes by ascending index. */
    synchronized List<StateHashAt> hashes() {
        return List.copyOf(hashes);
    }
}
