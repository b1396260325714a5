// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

/** The type of an event. This enum gets no further constants: a newer type is {@link #UNKNOWN}. */
public enum EventType {
    /** The cluster was created. */
    CLUSTER_CREATED,
    /** Another node became the leader. */
    LEADER_CHANGED,
    /** The leader's clock advanced by more than an hour at once. */
    CLOCK_JUMP,
    /** The feature level of the cluster was raised. */
    FEATURE_LEVEL_RAISED,
    /** A backup was restored. A new epoch began with its content. */
    RESTORED,
    /** A role, a principal or a credential changed. */
    ACCESS_CHANGED,
    /** A client process opened a session. */
    SESSION_OPENED,
    /** The owner closed its session. */
    SESSION_CLOSED,
    /** A session expired because its owner sent no keep-alive in time. */
    SESSION_EXPIRED,
    /** A lease was granted. */
    LEASE_GRANTED,
    /** The owner ended its lease. */
    LEASE_REVOKED,
    /** A lease expired because it was not renewed in time. */
    LEASE_EXPIRED,
    /**
     * A lease expired, but its instances remain listed, because too many instances of a service would have been removed
     * at once.
     */
    LEASE_HELD,
    /** The owner of a held lease renewed it again. */
    LEASE_RESUMED,
    /** An instance was registered. */
    INSTANCE_REGISTERED,
    /** A newer process registered an instance that was already registered by another one. */
    INSTANCE_REPLACED,
    /** The status, weight or metadata of an instance changed. */
    INSTANCE_UPDATED,
    /** An instance was deregistered. */
    INSTANCE_DEREGISTERED,
    /** An instance was removed because its lease expired. */
    INSTANCE_EXPIRED,
    /** The older registration of a replaced instance was fenced: its process can no longer change the instance. */
    INSTANCE_FENCED,
    /** A keyspace was created. */
    KEYSPACE_CREATED,
    /** Numbers of a keyspace were issued. */
    KEYSET_ISSUED,
    /** Numbers of a keyspace were returned unused. They are never issued again. */
    KEYS_RETURNED,
    /** Numbers of a keyspace were lost: it is unknown whether they were used. They are never issued again. */
    KEYSETS_SKIPPED,
    /** A keyspace that a restore had closed was resumed. The numbers before its new start are lost. */
    KEYSPACE_RESUMED,
    /** A node reported something about itself. */
    NODE_REPORT,
    /** A client appended an event; {@link RegistryEvent#kind()} contains the kind that it chose. */
    CLIENT,
    /**
     * A client announced an action, but its result was not reported; {@link RegistryEvent#pair()} names the
     * announcement.
     */
    CLIENT_INTERRUPTED,
    /** The keeper of a host stopped sending keep-alives. The id of {@link RegistryEvent#key()} is the host. */
    KEEPER_LOST,
    /** A lost keeper sends keep-alives again. */
    KEEPER_BACK,
    /**
     * A type that has no constant here; {@link RegistryEvent#kind()} contains its name. A query for {@code UNKNOWN} selects only those
     * types without a constant that this release of the client knows. The only such type is {@code KEYSPACE_CHANGED}.
     */
    UNKNOWN,
    /** Somebody acknowledged the loss of an instance, so it no longer counts as a loss. */
    LOSS_ACKNOWLEDGED,
    /** An operator or the leader changed the memory quota. */
    QUOTA_CHANGED,
    /** Maintenance was started or changed. An {@link #INSTANCE_UPDATED} follows for each instance that it takes out of service. */
    MAINTENANCE_STARTED,
    /** A caller has ended maintenance, or its time was over. */
    MAINTENANCE_ENDED
}
