// SPDX-License-Identifier: Apache-2.0
package dev.muster.reserved;

/**
 * The feature level from which each feature is active. Level N was introduced by release 0.N.0. The behaviour of the replicated state
 * machine at a released level must never change, because nodes compare hashes of their states. New behaviour therefore needs a new level.
 *
 * <p>This class has only constants, which the compiler inlines into the classes that use them.
 */
public final class FeatureLevels {
    /** The highest level that this release supports. */
    public static final int NEWEST = 6;

    /** Principals, roles and credentials. Level 2 also has the present rules for names and hosts. */
    public static final int ACCESS_CONTROL = 2;

    public static final int IDEMPOTENCY_KEYS = 2;

    public static final int REGISTER_IF_ABSENT = 3;

    /**
     * The registry knows which instances represent locks, grants locks in the order of the requests, and grants none for a while after a
     * restore.
     */
    public static final int FAIR_LOCKS = 4;

    /** Each leader marks the instances of Consul clients as down when they miss a check. */
    public static final int CONSUL_REGISTRATION = 4;

    public static final int ACKNOWLEDGED_LOSSES = 4;

    public static final int MEMORY_QUOTA = 5;
    public static final int MAINTENANCE = 5;

    /** Events and errors have fields for the details that earlier levels have only in their texts. */
    public static final int DETAILS = 5;

    public static final int AUTOMATIC_IDEMPOTENCY_KEYS = 6;

    /** Rates, reserves, shares and changes of keyspaces. */
    public static final int KEYSPACE_CHANGES = 6;

    public static final int NAMESPACE_SHARES = 6;
    public static final int CRASH_DETECTION = 6;

    /**
     * Preconditions for starting maintenance, further names (aliases) of a host in maintenance, and maintenance of a server that also
     * covers its worker processes.
     */
    public static final int MAINTENANCE_GUARDS = 6;

    /**
     * For each service that has lost all its instances, the replicated state keeps the last loss, so that it stays known after its events
     * are gone.
     */
    public static final int LASTING_LOSSES = 6;

    /** Followers expect more frequent heartbeats for a while after each log entry, so that they detect a lost leader sooner. */
    public static final int HEARTBEAT_TIMES = 6;

    private FeatureLevels() {}
}
