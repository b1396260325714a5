// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.mapping;

import dev.muster.client.MusterException.Reason;

/** The retry policies: which errors are retryable for each kind of call. The kinds differ in what a second execution would do. */
public enum RetryRule {
    /** Any call. It is retried only if it was certainly not executed. */
    ANY_CALL,
    /**
     * A read, or a write outside the session that is safe to repeat. Also retried after an unknown outcome, because a repetition does
     * no harm, and if the node's data is too old, because another node may have newer data.
     */
    READ,
    /** A write in the session. It is resent with the same sequence number, so the registry executes it once. */
    SESSION_WRITE,
    /**
     * A hedged call, which is also sent to the next node if the first one is slow. It is idempotent and checks the cluster of each
     * node, so it is also retried after an unknown outcome, an internal error, or an answer from the wrong cluster.
     */
    HEDGED_CALL,
    /**
     * A request for a key set (a range of unique numbers). Also retried after an unknown outcome or the loss of the session, because a
     * lost key set only leaves a gap in the numbers.
     */
    KEY_SET,
    /**
     * An attempt to acquire a lock by registering and watching its instance, in a cluster without the lock service. Also retried after
     * a conflict or the loss of its lease. Its individual calls are hedged.
     */
    WATCHED_LOCK;

    public boolean isRetryable(dev.muster.v1.Reason reason) {
        return isRetryable(ErrorMapper.reason(reason));
    }

    public boolean isRetryable(Reason reason) {
        return switch (reason) {
            case UNAVAILABLE, NOT_LEADER, STALE_TERM -> true;
            case UNKNOWN_OUTCOME -> this != ANY_CALL && this != WATCHED_LOCK;
            case TOO_OLD -> this == READ;
            case STALE_GENERATION, OUT_OF_SEQUENCE -> this == SESSION_WRITE;
            case WRONG_CLUSTER, INTERNAL -> this == HEDGED_CALL;
            case SESSION_UNKNOWN -> this == KEY_SET;
            case CONFLICT, LEASE_UNKNOWN -> this == WATCHED_LOCK;
            default -> false;
        };
    }
}
