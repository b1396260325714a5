// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.system;

import java.util.Optional;

/**
 * The names under which keepers publish their units. Each host has a service {@code muster/units.HOST}, with one instance for each
 * {@link UnitReport}, whose id is the name of the unit. These instances have no lease, so they outlast their keeper.
 */
public final class UnitNames {
    private static final String SERVICE_PREFIX = "units.";

    /** The key in the metadata of each report that lists further names and addresses of its host, separated by commas. */
    public static final String ALIASES = "aliases";

    /**
     * A placeholder host for the instances that hold unit reports, because every instance needs an endpoint. The name is reserved by RFC
     * 2606, so the maintenance of a real host never includes these instances.
     */
    public static final String PLACEHOLDER_HOST = "units.invalid";

    /**
     * The key in a keeper's metadata that says whether it publishes its units: {@link #PUBLISHED}, or {@link #REFUSED} after a write
     * that the registry has refused.
     */
    public static final String KEEPER_UNITS = "units";

    public static final String PUBLISHED = "published";
    public static final String REFUSED = "refused";

    private static final String DEPLOYMENT_LOCK_PREFIX = "deploy-";

    private UnitNames() {}

    /** Returns the service in the namespace {@code muster} that has the units of a host. */
    public static String service(String host) {
        return SERVICE_PREFIX + host;
    }

    /** Returns the host whose units a service has; empty for any other service. */
    public static Optional<String> hostOf(String namespace, String service) {
        return namespace.equals(SystemNames.NAMESPACE) && service.startsWith(SERVICE_PREFIX)
                ? Optional.of(service.substring(SERVICE_PREFIX.length()))
                : Optional.empty();
    }

    /** Returns the lock that is held while a manifest is deployed to its hosts. */
    public static String deploymentLock(String manifest) {
        return DEPLOYMENT_LOCK_PREFIX + manifest;
    }
}
