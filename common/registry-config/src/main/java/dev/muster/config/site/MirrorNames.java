// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.site;

import dev.muster.config.system.SystemNames;
import dev.muster.reserved.ReservedNames;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The names that mirrors use in the registry. A mirror is a program that copies the instances of other sites into the local cluster.
 * Stateless.
 */
public final class MirrorNames {

    /** The service with a {@link SiteReport} for each other site. These reports have no lease, so they remain when no mirror runs. */
    public static final String SITES = "mirror";

    /** The service with a {@link FailoverReport} for each local service that has instances of other sites. */
    public static final String FAILOVERS = "mirror.failover";

    /**
     * The service whose instances are registered under the leases of the mirrors. The instances that a mirror copies from other sites use
     * the same leases.
     */
    public static final String LEASES = "mirror.lease";

    /** The lock that the active mirror holds. */
    public static final String LOCK = "muster.mirror";

    /** The metadata key that says who maintains an instance. */
    public static final String OWNER_KEY = ReservedNames.OWNER;

    public static final int MAX_SITES = 16;

    private static final String OWNER_PREFIX = ReservedNames.MIRROR_PREFIX;
    private static final Pattern SITE = Pattern.compile("[a-z0-9]([a-z0-9-]{0,30}[a-z0-9])?");
    private static final Set<String> RESERVED = Set.of("default", "locks", SystemNames.NAMESPACE);

    private MirrorNames() {}

    /**
     * Returns the name if a site can have it. It becomes a namespace and a label in DNS.
     *
     * @throws IllegalArgumentException with the expected form
     */
    public static String siteName(String name) {
        if (!SITE.matcher(name).matches() || RESERVED.contains(name)) {
            throw new IllegalArgumentException(
                    "1 to 32 of a-z, 0-9 and '-', with a letter or digit at both ends; not default, locks or muster");
        }
        return name;
    }

    /** Returns the value of the metadata key {@link #OWNER_KEY} for instances that are copied from this site. */
    public static String owner(String site) {
        return OWNER_PREFIX + site;
    }

    /** Returns the site from which the instance with this metadata was copied; empty if it is no copy. */
    public static Optional<String> origin(Map<String, String> metadata) {
        String owner = metadata.getOrDefault(OWNER_KEY, "");
        return owner.startsWith(OWNER_PREFIX) ? Optional.of(owner.substring(OWNER_PREFIX.length())) : Optional.empty();
    }
}
