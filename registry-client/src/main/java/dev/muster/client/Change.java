// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.util.Objects;

/** A change to the list of instances, for {@link MusterClient#write}. Immutable. */
public sealed interface Change {
    /** Returns the key of the instance to change. */
    InstanceKey key();

    /**
     * Registers an instance, or replaces the registered one with the same key.
     *
     * @throws IllegalArgumentException if the weight is 0
     */
    static Register register(ServiceInstance instance) {
        return new Register(instance, 0);
    }

    /**
     * Registers an instance only if none with the same key is registered. Otherwise the registry refuses the change with {@link
     * MusterException.Reason#CONFLICT}.
     *
     * @throws IllegalArgumentException if the weight is 0
     */
    static Register registerIfAbsent(ServiceInstance instance) {
        return new Register(instance, Register.ABSENT);
    }

    /** Deregisters an instance, whichever incarnation is registered. */
    static Deregister deregister(InstanceKey key) {
        return new Deregister(key, 0);
    }

    /** Updates an instance, whichever incarnation is registered. */
    static Update update(InstanceKey key, InstanceUpdate update) {
        return new Update(key, update, 0, 0);
    }

    /**
     * Registers an instance.
     *
     * @param instance the instance
     * @param supersedes the last incarnation of the instance that the caller held; 0 for a new process. The registry
     *     refuses the change with {@link MusterException.Reason#FENCED} if it knows a newer incarnation
     */
    record Register(ServiceInstance instance, long supersedes) implements Change {
        /**
         * The value of {@code supersedes} which requires that no instance with the same key is registered; see
         * {@link Change#registerIfAbsent}.
         */
        public static final long ABSENT = Long.MIN_VALUE;

        /** Rejects a weight of 0, which the registry would replace by the default weight. */
        public Register {
            Objects.requireNonNull(instance, "instance");
            if (instance.weight() == 0) {
                throw new IllegalArgumentException("weight of " + instance.key()
                        + ": 0 (expected: 1 to 65535 in a registration; register it with the status DRAINING instead)");
            }
        }

        @Override
        public InstanceKey key() {
            return instance.key();
        }
    }

    /**
     * Deregisters an instance.
     *
     * @param key the instance
     * @param incarnation the incarnation to deregister; 0 for any
     */
    record Deregister(InstanceKey key, long incarnation) implements Change {
        /** Checks for nulls. */
        public Deregister {
            Objects.requireNonNull(key, "key");
        }
    }

    /**
     * Updates an instance.
     *
     * @param key the instance
     * @param update the properties to change
     * @param incarnation the incarnation to update; 0 for any
     * @param expectedModifyRevision the revision of the last change to the instance, for an optimistic update; 0 to
     *     skip the check
     */
    record Update(InstanceKey key, InstanceUpdate update, long incarnation, long expectedModifyRevision)
            implements Change {
        /** Checks for nulls. */
        public Update {
            Objects.requireNonNull(key, "key");
            Objects.requireNonNull(update, "update");
        }
    }
}
