// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.history;

import dev.muster.client.MusterException;

/**
 * A call of a client, from its start to its answer. Immutable.
 *
 * @param client the client; it has at most one call in flight
 * @param kind the type of the call
 * @param key the instance or the keyspace
 * @param argument the new value of a {@link Kind#PUT} or {@link Kind#CAS}, unique in the history; the number of numbers
 *     of a {@link Kind#TAKE}; otherwise empty
 * @param expected the expected value of a {@link Kind#CAS}; otherwise empty
 * @param outcome the outcome
 * @param result the value that a {@link Kind#GET} returned, or an empty string for no instance; the first number of a
 *     {@link Kind#TAKE}; the error message of a failed call, if the client recorded it
 * @param revision the revision in the answer, or 0 for none
 * @param invoked the start of the call, {@link System#nanoTime}
 * @param returned the time of the answer or the timeout
 */
public record Operation(
        String client,
        Kind kind,
        String key,
        String argument,
        String expected,
        Outcome outcome,
        String result,
        long revision,
        long invoked,
        long returned) {
    /** The types of calls. */
    public enum Kind {
        /** Registers an instance with a value, regardless of its previous state. */
        PUT,
        /** Changes the value if it equals the expected one (compare-and-set). */
        CAS,
        /** Deregisters the instance. */
        REMOVE,
        /** Looks up the instance with a linearizable read. */
        GET,
        /**
         * Looks up all instances of a service with a linearizable read. Only the revision of the answer is recorded.
         */
        LIST,
        /** Takes numbers of a keyspace. */
        TAKE,
        /** Any other call. Only the outcome is recorded. */
        OTHER
    }

    /** The possible outcomes. */
    public enum Outcome {
        /** The call was executed. */
        OK,
        /** The state machine refused the call, because the instance did not have the expected value. */
        CONFLICT,
        /** The state machine refused the call, because the instance does not exist. */
        ABSENT,
        /** The call was not executed and will not be, for a reason that does not depend on the state. */
        REFUSED,
        /** The outcome is unknown. The call may take effect at any time after its start, or never. */
        UNKNOWN;

        /** Returns the outcome of a write to an instance that has failed. */
        public static Outcome of(MusterException failure) {
            if (failure.fate() != MusterException.Fate.NOT_APPLIED) {
                return UNKNOWN;
            }
            return switch (failure.reason()) {
                case NOT_FOUND -> ABSENT;
                case CONFLICT -> CONFLICT;
                default -> REFUSED;
            };
        }
    }

    /** Returns whether the call changes the registry if it succeeds. */
    public boolean isWrite() {
        return kind != Kind.GET && kind != Kind.LIST && kind != Kind.OTHER;
    }

    /** Returns whether the outcome depends on the state of the registry at a moment during the call. */
    public boolean isDecided() {
        return outcome == Outcome.OK || outcome == Outcome.CONFLICT || outcome == Outcome.ABSENT;
    }

    @Override
    public String toString() {
        return client + " " + kind + " " + key
                + (expected.isEmpty() ? "" : " " + expected + " ->")
                + (argument.isEmpty() ? "" : " " + argument)
                + ": " + outcome
                + (result.isEmpty() ? "" : " " + result)
                + (revision == 0 ? "" : " at revision " + revision);
    }
}
