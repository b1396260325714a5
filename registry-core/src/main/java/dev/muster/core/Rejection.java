// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import dev.muster.core.event.OpenPair;
import dev.muster.core.keyspace.KeyspaceSpec;
import dev.muster.core.keyspace.Uint128;
import dev.muster.core.name.InstanceName;
import dev.muster.core.replay.PastRules;
import dev.muster.v1.Error;
import dev.muster.v1.ErrorKind;
import dev.muster.v1.Reason;
import dev.muster.v1.Result;

/**
 * Rejects a command or request with a typed error.
 *
 * <p>The message says what was wrong, what was expected and what to do. Values from the request are shortened and
 * escaped. The exception has no stack trace, because a rejection is an ordinary outcome. Immutable.
 */
public final class Rejection extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int MAX_QUOTED_CHARS = 64;

    private final transient Error error;

    private Rejection(Error error) {
        super(error.getReason() + ": " + error.getMessage(), null, false, false);
        this.error = error;
    }

    /** The error for the response. */
    public Error error() {
        return error;
    }

    public Reason reason() {
        return error.getReason();
    }

    /**
     * Converts the rejection to the result of a command. All nodes have to agree on it, so it has only the fields of
     * the active feature level.
     */
    public Result toResult(int featureLevel) {
        Error.Builder known = error.toBuilder();
        if (!PastRules.at(featureLevel).hasDetails()) {
            known.clearKind();
        }
        return Result.newBuilder().setError(known).build();
    }

    /** A rejection with nothing but a reason and a message. */
    public static Rejection of(Reason reason, String message) {
        return new Rejection(
                Error.newBuilder().setReason(reason).setMessage(message).build());
    }

    /** A temporary limit: the same request can succeed after {@code millis}. */
    public static Rejection retryLater(String message, int millis) {
        return new Rejection(Error.newBuilder()
                .setReason(Reason.REASON_LIMIT)
                .setMessage(message)
                .setRetryAfterMillis(millis)
                .build());
    }

    /** A field has an invalid value. */
    public static Rejection invalid(String field, Object value, String expected) {
        return of(Reason.REASON_INVALID, field + ": " + format(value) + " (expected: " + expected + ")");
    }

    public static Rejection notFound(InstanceName key) {
        return of(Reason.REASON_NOT_FOUND, "instance " + key + " is not registered");
    }

    public static Rejection keyspaceNotFound(String name) {
        return of(Reason.REASON_NOT_FOUND, "keyspace " + quote(name) + " does not exist; create it first");
    }

    public static Rejection keySetNotFound(String name, Uint128 first, Uint128 last) {
        return of(
                Reason.REASON_NOT_FOUND,
                "keyspace " + name + ": " + first + " to " + last
                        + " is not the end of a key set of the caller (expected: one that it took, up to its last"
                        + " number)");
    }

    public static Rejection keyspaceConflict(KeyspaceSpec existing) {
        return of(
                Reason.REASON_CONFLICT,
                "keyspace " + existing.name() + " exists with width " + existing.width() + ", start " + existing.start()
                        + ", max " + existing.max() + " (expected: the same, or another name)");
    }

    public static Rejection keyspaceClosed(String name) {
        return of(
                Reason.REASON_CLOSED,
                "keyspace " + name + " was closed by a restore: nobody knows which numbers were handed out after the"
                        + " backup; an operator has to say where to go on, with 'muster keys resume'");
    }

    public static Rejection keyspaceOpen(String name) {
        return of(
                Reason.REASON_CONFLICT,
                "keyspace " + name + " is not closed; nothing is to be resumed, and nothing was changed");
    }

    public static Rejection exhausted(String name, Uint128 left, int size) {
        return of(
                Reason.REASON_EXHAUSTED,
                "keyspace " + name + " has " + left + " numbers left (asked for: " + size
                        + "); it never begins again; ask for fewer, or use another one");
    }

    public static Rejection fenced(InstanceName key, long supersedes, long known) {
        return withIncarnation(
                Reason.REASON_FENCED,
                "instance " + key + ": incarnation " + known + " is newer than the superseded one, "
                        + Long.toUnsignedString(supersedes) + "; stop, another process has taken over",
                known);
    }

    public static Rejection incarnationConflict(InstanceName key, long expected, long registered) {
        return withIncarnation(
                Reason.REASON_CONFLICT,
                "instance " + key + ": incarnation is " + registered + " (expected: " + Long.toUnsignedString(expected)
                        + "); read it again",
                registered);
    }

    /** The request requires that the instance is absent, but it is registered. {@code ageMillis} is the time since its registration. */
    public static Rejection alreadyRegistered(InstanceName key, long registered, long ageMillis) {
        return withIncarnation(
                Reason.REASON_CONFLICT,
                "instance " + key + ": incarnation " + registered + " has been registered for " + ageMillis / 1_000
                        + " s (expected: no instance); wait until it is removed, or use another id",
                registered);
    }

    /**
     * No lock is granted during the pause after a restore. This is a conflict, because a holder from before the restore
     * may still have the lock. Waiting clients retry after a conflict.
     */
    public static Rejection locksPaused(String lock, int pauseMillis) {
        return of(
                Reason.REASON_CONFLICT,
                "lock " + lock + ": no lock is granted in the first " + (pauseMillis + 999) / 1_000
                        + " s after a restore of the registry, because an earlier holder may still be at work; wait longer");
    }

    /** The lock cannot be granted or changed now. The incarnation is that of its holder, 0 for none. */
    public static Rejection lockConflict(String lock, String cause, long incarnation) {
        return withIncarnation(Reason.REASON_CONFLICT, "lock " + lock + ": " + cause, incarnation);
    }

    public static Rejection lockNotFound(String lock, String cause) {
        return withKind(Reason.REASON_NOT_FOUND, ErrorKind.ERROR_KIND_LOCK_NOT_HELD, "lock " + lock + ": " + cause);
    }

    /** No role of the caller has the permission. */
    public static Rejection missingPermission(String message) {
        return withKind(Reason.REASON_PERMISSION_DENIED, ErrorKind.ERROR_KIND_MISSING_PERMISSION, message);
    }

    public static Rejection revisionConflict(InstanceName key, long expected, long modified, long registered) {
        return withIncarnation(
                Reason.REASON_CONFLICT,
                "instance " + key + ": last modified at revision " + modified + " (expected: "
                        + Long.toUnsignedString(expected) + "); read it again",
                registered);
    }

    /** The session never existed or has ended. */
    public static Rejection sessionUnknown(long session) {
        return of(
                Reason.REASON_SESSION_UNKNOWN,
                "session " + Long.toUnsignedString(session)
                        + " never existed or ended; nothing was executed; open a new one");
    }

    public static Rejection staleGeneration(long generation, long newest) {
        return of(
                Reason.REASON_STALE_GENERATION,
                "generation: " + Long.toUnsignedString(generation) + " (expected: at least "
                        + Long.toUnsignedString(newest) + "); a newer stream speaks for the session");
    }

    public static Rejection outOfSequence(long sequence, long lowest, long next) {
        return of(
                Reason.REASON_OUT_OF_SEQUENCE,
                "sequence: " + Long.toUnsignedString(sequence) + " (expected: " + next + " for a new write, " + lowest
                        + " or above for a repeated one); nothing was executed");
    }

    /** The lease never existed, has ended, or belongs to another session. */
    public static Rejection leaseUnknown(long lease) {
        return of(
                Reason.REASON_LEASE_UNKNOWN,
                "lease " + Long.toUnsignedString(lease) + " never existed, ended, or belongs to another session;"
                        + " nothing was executed; grant a new one");
    }

    /** A limit of the registry is reached. */
    public static Rejection limit(String bound, long value) {
        return limit(bound, value, "remove what is not needed, or raise the bound");
    }

    public static Rejection limit(String bound, long value, String advice) {
        return of(Reason.REASON_LIMIT, bound + ": " + value + " is reached; " + advice);
    }

    /** The memory quota is exhausted, and with {@code reserve} also the part of the reserve that the request may use. */
    public static Rejection quota(Quota quota, long usedBytes, boolean reserve, String advice) {
        return new Rejection(Error.newBuilder()
                .setReason(Reason.REASON_LIMIT)
                .setQuota(Quota.NAME)
                .setMessage("the memory quota of " + Quota.text(quota.bytes())
                        + (reserve ? " and its reserve have" : " has") + " no room for this (" + Quota.text(usedBytes)
                        + " are used); nothing was executed; " + advice + ", or " + quota.howToRaise())
                .build());
    }

    public static Rejection namespaceQuota(String namespace, Quota quota, long usedBytes) {
        return new Rejection(Error.newBuilder()
                .setReason(Reason.REASON_LIMIT)
                .setQuota(NamespaceShares.QUOTA_NAME)
                .setMessage("the namespace " + namespace + " has no room for this in its quota of "
                        + Quota.fineText(quota.bytes()) + " (" + Quota.fineText(usedBytes)
                        + " are used); nothing was executed; remove what is not needed ('muster services remove'), or"
                        + " ask an operator for more ('muster quota set-namespace')")
                .build());
    }

    public static Rejection noRoomForResult() {
        return of(
                Reason.REASON_UNAVAILABLE,
                "the memory quota has no room for a further result of this session; nothing was executed; acknowledge"
                        + " the replies that arrived, then send it again");
    }

    public static Rejection pairOpen(OpenPair open) {
        return of(
                Reason.REASON_CONFLICT,
                "pair " + open.name() + " is open since event " + open.beforeSequence()
                        + " (expected: one that is not); tell its AFTER first, or use another id");
    }

    public static Rejection pairNotOpen(OpenPair.Name name) {
        return of(
                Reason.REASON_NOT_FOUND,
                "pair " + name + " is not open; its BEFORE never came, or the pair was closed or interrupted: see the"
                        + " log");
    }

    public static Rejection notCreated() {
        return of(
                Reason.REASON_STALE_TERM, "the cluster is not created yet; nothing was executed; wait for its leader");
    }

    public static Rejection staleTerm(long term, String expected) {
        return of(
                Reason.REASON_STALE_TERM,
                "term: " + Long.toUnsignedString(term) + " (expected: " + expected
                        + "); another leader has begun; nothing was executed; send it again");
    }

    /** The active feature level does not support this. */
    public static Rejection unsupported(String what, int featureLevel) {
        return of(
                Reason.REASON_UNSUPPORTED,
                what + " is not known here (expected: at most feature level " + featureLevel + ")");
    }

    public static Rejection internal(RuntimeException defect) {
        return of(
                Reason.REASON_INTERNAL,
                "a defect of the registry, nothing was executed: "
                        + defect.getClass().getSimpleName() + "; please report it");
    }

    /** Returns the same rejection with a prefix in its message that names the rejected part of the request, such as {@code changes[2]}. */
    public Rejection withPrefix(String part) {
        return new Rejection(
                error.toBuilder().setMessage(part + ": " + error.getMessage()).build());
    }

    private static Rejection withKind(Reason reason, ErrorKind kind, String message) {
        return new Rejection(Error.newBuilder()
                .setReason(reason)
                .setKind(kind)
                .setMessage(message)
                .build());
    }

    private static Rejection withIncarnation(Reason reason, String message, long incarnation) {
        return new Rejection(Error.newBuilder()
                .setReason(reason)
                .setMessage(message)
                .setIncarnation(incarnation)
                .build());
    }

    private static String format(Object value) {
        return value instanceof String text ? quote(text) : String.valueOf(value);
    }

    /** Puts the value in quotes, shortens it, and escapes all characters that are not printable ASCII. */
    public static String quote(String value) {
        StringBuilder quoted = new StringBuilder("\"");
        for (int i = 0; i < Math.min(value.length(), MAX_QUOTED_CHARS); i++) {
            char c = value.charAt(i);
            if (c >= ' ' && c < 0x7f) {
                quoted.append(c);
            } else {
                quoted.append("\\u");
                String hex = Integer.toHexString(c);
                quoted.append("0".repeat(4 - hex.length())).append(hex);
            }
        }
        return quoted.append(value.length() > MAX_QUOTED_CHARS ? "...\"" : "\"").toString();
    }
}
