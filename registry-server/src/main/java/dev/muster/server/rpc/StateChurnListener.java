// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import dev.muster.core.event.EventRecord;
import dev.muster.memory.EarlierStates;
import dev.muster.server.replica.ReplicaListener;
import java.util.List;

/**
 * Estimates how many bytes of the state each change has replaced, and reports them to {@link EarlierStates}, which
 * limits the memory that slow readers retain in old states. The estimate is the size of the events, because an event
 * contains the previous version of its instance. Thread-safe.
 */
record StateChurnListener(EarlierStates states) implements ReplicaListener {
    /** Estimated heap bytes per replaced instance for its wrapper objects and the tree nodes on the path to it. */
    private static final int PATH_BYTES = 256;

    @Override
    public void onEvents(List<EventRecord> events) {
        long bytes = 0;
        for (EventRecord event : events) {
            bytes += event.bytes() + PATH_BYTES;
        }
        states.onReplaced(bytes);
    }
}
