// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import dev.muster.memory.MemoryBudget;
import dev.muster.memory.MemoryBudget.Share;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;

/**
 * Charges the memory budget for the data that the leader has sent for a {@link ForwardedCall} and the caller has not
 * received yet: a large message while it arrives, and the flow-control window while the caller does not read. gRPC
 * keeps receiving a paused stream until that window is full. Thread-safe.
 */
final class LeaderBuffers extends ClientStreamTracer.Factory {
    /** The fixed flow-control window of each forwarded call. gRPC would otherwise raise it to as much as 8 MiB. */
    static final int WINDOW_BYTES = 128 * 1024;

    private final MemoryBudget budget;
    private final boolean mayRefuse;
    private final Runnable evict;

    // This object guards the following fields. The budget is called without the lock, because it evicts other calls.

    private Share share = Share.NONE;
    private long arrivedBytes;
    private long countedBytes = WINDOW_BYTES;
    private boolean isClosed;

    /**
     * Creates the memory accounting for one forwarded call.
     *
     * @param mayRefuse whether a large answer may be refused for lack of memory; false if the answer can be the result
     *     of a write that the caller cannot ask for again
     * @param evict cancels the call to the leader
     */
    LeaderBuffers(MemoryBudget budget, boolean mayRefuse, Runnable evict) {
        this.budget = budget;
        this.mayRefuse = mayRefuse;
        this.evict = evict;
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
        return new ClientStreamTracer() {
            @Override
            public void inboundWireSize(long bytes) {
                onArrived(bytes);
            }
        };
    }

    private void onArrived(long bytes) {
        long needed;
        synchronized (this) {
            arrivedBytes += bytes;
            if (arrivedBytes <= countedBytes) {
                return;
            }
            countedBytes = arrivedBytes + WINDOW_BYTES;
            needed = countedBytes;
        }
        release();
        // The threshold is generous: a frame can contain short replies before a small answer, and that must not end a
        // session.
        boolean isLarge = needed > 2L * MemoryBudget.SMALL_ANSWER_BYTES + WINDOW_BYTES;
        Share larger = mayRefuse && isLarge ? budget.forAnswer(needed, evict) : budget.force(needed, evict);
        if (larger == null) {
            evict.run();
        } else {
            replace(larger);
        }
    }

    /** Called when a message has arrived completely. From now on it is charged as a response to the caller. */
    synchronized void onDelivered() {
        arrivedBytes = 0;
        countedBytes = WINDOW_BYTES;
        release();
    }

    /** Charges the flow-control window until {@link #release}, because the caller has stopped reading. */
    void onPaused() {
        replace(budget.force(WINDOW_BYTES, evict));
    }

    void release() {
        replace(Share.NONE);
    }

    synchronized void close() {
        isClosed = true;
        release();
    }

    private synchronized void replace(Share next) {
        share.close();
        share = next;
        if (isClosed) {
            next.close();
        }
    }
}
