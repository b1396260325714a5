// SPDX-License-Identifier: Apache-2.0
package dev.muster.reserved;

/**
 * The namespace, services and entries of the metadata that belong to Muster. They are stored, and the core decides by them, so a change
 * needs a new feature level.
 *
 * <p>This class has only constants, which the compiler copies into their users. So a library needs no generated classes at run time to
 * use them.
 */
public final class ReservedNames {
    /** The namespace in which keepers, checkers, mirrors and backups register. */
    public static final String NAMESPACE = "muster";

    /** The start of the service of each group of checkers. */
    public static final String CHECKER_PREFIX = "checker.";

    /** The start of the keys of all reserved entries. */
    public static final String METADATA_PREFIX = "muster.";

    /** The health check of an instance. */
    public static final String CHECK = METADATA_PREFIX + "check";

    /** Present while a check fails or cannot run. */
    public static final String CHECK_RESULT = CHECK + ".result";

    /** Names the service file or the mirror that maintains an instance. */
    public static final String OWNER = METADATA_PREFIX + "owner";

    /** The start of the {@link #OWNER} of a copy from another site. */
    public static final String MIRROR_PREFIX = "mirror:";

    /** Marks the registration by a service file that stands for the weight 0, which no registration can have. */
    public static final String ZERO_WEIGHT = METADATA_PREFIX + "zero-weight";

    /** What only Consul knows of an instance that one of its clients has registered. */
    public static final String CONSUL = METADATA_PREFIX + "consul";

    /** The same for Eureka. */
    public static final String EUREKA = METADATA_PREFIX + "eureka";

    /** The id of a server whose worker processes register under ids of their own. Maintenance of that id covers them. */
    public static final String WORKER_OF = METADATA_PREFIX + "worker-of";

    private ReservedNames() {}
}
