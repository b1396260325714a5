// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.replica;

import dev.muster.v1.Error;
import dev.muster.v1.Reason;

/** Thrown when a replica cannot execute a request. Contains the typed error that the client receives. */
public final class ReplicaException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Error error;

    /** Creates an exception with this error. */
    public ReplicaException(Error error) {
        super(error.getReason() + ": " + error.getMessage(), null, false, false);
        this.error = error;
    }

    /** Creates an exception with a reason and a message. */
    public static ReplicaException of(Reason reason, String message) {
        return new ReplicaException(
                Error.newBuilder().setReason(reason).setMessage(message).build());
    }

    /** Creates the error of a node that is not the leader; {@code leaderAddress} is empty if the leader is unknown. */
    public static ReplicaException notLeader(String node, String leaderAddress) {
        String hint = leaderAddress.isEmpty() ? "no leader is known; try again" : "ask the leader at " + leaderAddress;
        return new ReplicaException(Error.newBuilder()
                .setReason(Reason.REASON_NOT_LEADER)
                .setMessage("node " + node + " does not lead: " + hint)
                .setLeader(leaderAddress)
                .build());
    }

    /** Creates the error for requests that this node cannot complete because it stops. */
    public static ReplicaException nodeStops() {
        return of(Reason.REASON_UNAVAILABLE, "this node stops; use another one");
    }

    /** The error that the client receives. */
    public Error error() {
        return error;
    }
}
