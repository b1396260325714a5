// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.log;

import dev.muster.internal.v1.Command;
import dev.muster.server.replica.ReplicaException;
import dev.muster.v1.Reason;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Blocks the writes of clients: rejects their commands with UNAVAILABLE from when {@link #setReason} sets a reason
 * until it clears the reason. Internal commands of the nodes are never rejected. Thread-safe.
 */
public final class WriteGate {
    private volatile @Nullable ReplicaException error;

    /** Rejects the commands of clients for this reason; accepts them if it is empty. */
    public void setReason(Optional<String> reason) {
        error = reason.map(text -> ReplicaException.of(Reason.REASON_UNAVAILABLE, text))
                .orElse(null);
    }

    /** The error for the command, or null if it is accepted. */
    @Nullable
    public ReplicaException rejectionOf(Command command) {
        return command.getOpCase().getNumber() < Command.TERM_STARTED_FIELD_NUMBER ? error : null;
    }
}
