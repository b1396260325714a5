// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import org.jspecify.annotations.Nullable;

/**
 * The registry refused a request, or did not answer it.
 *
 * <p>{@link #reason} is the kind of the failure. {@link #fate} says whether the request was executed, and therefore
 * whether it is safe to repeat.
 *
 * <p>A node that is unreachable because of the settings for TLS counts as {@link Reason#UNAVAILABLE}. The exception from
 * {@link ServiceView#problem}, and that of a failed listing or status request, then have a {@link javax.net.ssl.SSLHandshakeException}
 * among their causes. If no node has ever answered the client, lookups, listings and direct writes then fail without waiting for their
 * timeout.
 *
 * <p>For wrong use, methods of the client also throw {@link IllegalArgumentException}, {@link IllegalStateException}
 * and {@link NullPointerException}.
 */
public final class MusterException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Reason reason;
    private final Fate fate;
    private final String detail;
    private final long incarnation;

    /** Creates an exception without an incarnation and without a cause. */
    public MusterException(Reason reason, Fate fate, String detail) {
        this(reason, fate, detail, 0, null);
    }

    /** Creates an exception. */
    public MusterException(Reason reason, Fate fate, String detail, long incarnation, @Nullable Throwable cause) {
        super(reason + (fate == Fate.NOT_APPLIED ? "" : " (fate: " + fate + ")") + ": " + detail, cause);
        this.detail = detail;
        this.reason = reason;
        this.fate = fate;
        this.incarnation = incarnation;
    }

    /** Returns the kind of the failure. */
    public Reason reason() {
        return reason;
    }

    /** Returns whether the request was executed. */
    public Fate fate() {
        return fate;
    }

    /**
     * Returns what was wrong, what was expected and what to do. {@link #getMessage} contains the reason and the fate as
     * well.
     */
    public String detail() {
        return detail;
    }

    /** Returns the registered incarnation for {@link Reason#FENCED} and {@link Reason#CONFLICT}; otherwise 0. */
    public long incarnation() {
        return incarnation;
    }

    /** Whether a request was executed. */
    public enum Fate {
        /** The request was not executed and will not be. It is safe to repeat. */
        NOT_APPLIED,
        /** The request was executed. */
        APPLIED,
        /** The request may have been executed, or may still be. Check the state before repeating it. */
        UNKNOWN
    }

    /** The kinds of failures. */
    public enum Reason {
        /** The request is invalid. Repeating it gives the same result. */
        INVALID,
        /** The instance, keyspace or key set does not exist. */
        NOT_FOUND,
        /** A newer process has registered the same instance. Final: the older process should stop. */
        FENCED,
        /** The session does not exist or has ended. */
        SESSION_UNKNOWN,
        /** The session continues in a newer stream. */
        STALE_GENERATION,
        /** A write arrived before its predecessor in the session, or its result was already discarded. */
        OUT_OF_SEQUENCE,
        /** The lease does not exist or has ended. */
        LEASE_UNKNOWN,
        /**
         * The request conflicts with the current state. For example, the instance does not have the expected
         * incarnation or revision, or a different keyspace of that name exists.
         */
        CONFLICT,
        /** A limit of the registry or of this client is reached. The message names it. */
        LIMIT,
        /** A leader of an older term accepted the request. */
        STALE_TERM,
        /** The cluster does not support this operation or field yet. */
        UNSUPPORTED,
        /** The request names another cluster or another epoch. */
        WRONG_CLUSTER,
        /** The queried node is not the leader. */
        NOT_LEADER,
        /** No leader, no quorum or no node was reachable in time. */
        UNAVAILABLE,
        /** The request was sent, but it is unknown whether it was executed. */
        UNKNOWN_OUTCOME,
        /** No queried node can guarantee the requested freshness. */
        TOO_OLD,
        /**
         * The registry no longer stores the requested part of its history. The message names the oldest available part.
         */
        NOT_RETAINED,
        /** A defect of the registry. */
        INTERNAL,
        /** The keyspace does not have enough numbers left. It never wraps around to its start. */
        EXHAUSTED,
        /** The keyspace issues no numbers: it is retired, or could repeat some, for example after a restore. */
        CLOSED,
        /** The caller lacks a permission. The message names it. */
        PERMISSION_DENIED,
        /** The token or the certificate is unknown, expired or revoked. */
        UNAUTHENTICATED
    }
}
