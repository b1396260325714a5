// SPDX-License-Identifier: Apache-2.0
package dev.muster.reserved;

/**
 * The namespace, service names and metadata keys that are reserved for Muster. They are part of the stored state, and the behaviour of
 * the replicated state machine depends on them, so a change needs a new feature level.
 *
 * <p>This class has only constants, which the compiler inlines into the classes that use them. So a library needs no generated classes at
 * run time to use them.
 */
public final class ReservedNames {
    /** The namespace in which keepers, checkers, mirrors and backups register. */
    public static final String NAMESPACE = "muster";

    /** The prefix of the service name under which a group of checkers registers. */
    public static final String CHECKER_PREFIX = "checker.";

    /** The prefix of all reserved metadata keys. */
    public static final String METADATA_PREFIX = "muster.";

    /** The health check of an instance. */
    public static final String CHECK = METADATA_PREFIX + "check";

    /** Present while a check fails or cannot run. */
    public static final String CHECK_RESULT = CHECK + ".result";

    /** Names the service file or the mirror that maintains an instance. */
    public static final String OWNER = METADATA_PREFIX + "owner";

    /** The prefix of the {@link #OWNER} value of an instance that a mirror has copied from another site. */
    public static final String MIRROR_PREFIX = "mirror:";

    /**
     * Marks an instance that should have the weight 0 according to its service file. A registration cannot have that weight, so the
     * instance is registered as draining with this entry, and then updated.
     */
    public static final String ZERO_WEIGHT = METADATA_PREFIX + "zero-weight";

    /** The metadata key for the Consul-specific data of an instance that a Consul client has registered. */
    public static final String CONSUL = METADATA_PREFIX + "consul";

    /** The metadata key for the Eureka-specific data of an instance that a Eureka client has registered. */
    public static final String EUREKA = METADATA_PREFIX + "eureka";

    /**
     * The metadata key by which a worker process, registered under an id of its own, names the instance id of its server. Maintenance of
     * the server's id also covers its workers.
     */
    public static final String WORKER_OF = METADATA_PREFIX + "worker-of";

    private ReservedNames() {}
}
