// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.replay;

import dev.muster.internal.v1.Command;

/**
 * Tells how the feature levels below {@link dev.muster.reserved.FeatureLevels#FLOOR} differ from the present. Each predicate is true from
 * that level on. Immutable.
 *
 * <p>A log replays with the decisions and the texts of its level, because nodes and backups hash all results. That includes refusals:
 * refused commands are in the log, too.
 *
 * @param level the active feature level; 0 before a cluster is founded
 */
public record PastRules(int level) {
    public static PastRules at(int level) {
        return new PastRules(level);
    }

    /** Whether the level has this type of command. */
    public boolean has(Command.OpCase operation) {
        return switch (operation) {
            case SWEEP_LEASES, CHANGE_ACCESS -> level >= 2;
            case ACQUIRE_LOCK, KEEP_LOCK, RELEASE_LOCK, REVOKE_LOCK, COUNT_DOWN_LOCK, MARK_DOWN, ACKNOWLEDGE_LOSSES ->
                level >= 4;
            case SET_QUOTA, START_MAINTENANCE, END_MAINTENANCE, ADVANCE_MAINTENANCE -> level >= 5;
            case CHANGE_KEYSPACE, SUSPECT_SESSION, CLEAR_SUSPICION, SET_NAMESPACE_QUOTA -> level >= 6;
            default -> true;
        };
    }

    /** Principals, roles and credentials. */
    public boolean hasAccessControl() {
        return level >= 2;
    }

    /** Commands outside a session can have a key. */
    public boolean hasIdempotencyKeys() {
        return level >= 2;
    }

    /** The present rules for the names of services, the ids of instances, and hosts. */
    public boolean hasPresentNames() {
        return level >= 2;
    }

    /** The registry encodes each instance itself. Before, it stored the encoding of the request. */
    public boolean encodesInstances() {
        return level >= 2;
    }

    /** One command removes a limited number of instances with their leases. */
    public boolean endsLeasesInSteps() {
        return level >= 2;
    }

    /** A registration can have the condition that its key is free. */
    public boolean hasRegisterIfAbsent() {
        return level >= 3;
    }

    /** The registry knows which instances represent locks, and grants them. */
    public boolean hasLocks() {
        return level >= 4;
    }

    /** A restore takes the position of its epoch from the clock, ends all locks, and grants none for a while. */
    public boolean hasSafeRestores() {
        return level >= 4;
    }

    /** The memory quota is part of the state. */
    public boolean hasQuota() {
        return level >= 5;
    }

    /** The values that others have set on an instance are stored apart from those of its process, and updates keep the system metadata. */
    public boolean hasOverrides() {
        return level >= 5;
    }

    /** Events and errors have fields for the details that they had only in their texts. */
    public boolean hasDetails() {
        return level >= 5;
    }

    /** Idempotency keys that contain a position are stored and forgotten by their own rules. */
    public boolean hasAutomaticKeys() {
        return level >= 6;
    }

    /** Rates, reserves, shares and changes of keyspaces. Ledger ranges that no session holds do not count against the quota. */
    public boolean hasKeyspaceChanges() {
        return level >= 6;
    }

    /** Namespaces have quotas, and shares of a full quota. Stored results do not count against the quota. */
    public boolean hasNamespaceShares() {
        return level >= 6;
    }

    /** Crash detection can mark instances as down. */
    public boolean hasSuspicions() {
        return level >= 6;
    }

    /** Maintenance has preconditions and further names of a host, and covers the workers of an instance. */
    public boolean hasMaintenanceGuards() {
        return level >= 6;
    }

    /** The state keeps the last loss of each service that has lost all its instances. */
    public boolean hasLastingLosses() {
        return level >= 6;
    }
}
