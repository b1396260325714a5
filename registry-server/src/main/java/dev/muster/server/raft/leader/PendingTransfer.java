// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.leader;

import java.lang.reflect.Field;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes a leadership transfer that has ended from Ratis, which refuses all writes while one is pending. Thread-safe.
 *
 * <p>Ratis 3.3.1 removes the request only at its timeout or after an election, and starts no timer if the transfer fails at once: if the
 * connection is refused before Ratis looks at the result, if the member has no log appender, or if no thread can be started. Only the first
 * of these can be prevented from outside, so this class uses reflection.
 */
final class PendingTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(PendingTransfer.class);

    private PendingTransfer() {}

    /** Removes this ended request from Ratis if it is still pending there. Does not remove a later request. */
    static void clear(RaftServer.Division group, TransferLeadershipRequest ended) {
        try {
            @SuppressWarnings("unchecked") // Justification: only null is written.
            AtomicReference<@Nullable Object> pending =
                    (AtomicReference<@Nullable Object>) read(read(group, "transferLeadership"), "pending");
            Object current = pending.get();
            if (current != null && ended.equals(read(current, "request"))) {
                pending.compareAndSet(current, null);
            }
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.warn("Ratis may refuse writes after a failed leadership transfer; please report it: {}", e.toString());
        }
    }

    /**
     * Reads a private field of Ratis. {@code FailedTransferTest} fails if a later Ratis renames one of these fields.
     */
    private static Object read(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
