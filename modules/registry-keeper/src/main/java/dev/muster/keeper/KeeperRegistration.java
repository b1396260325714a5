// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper;

import dev.muster.client.Endpoint;
import dev.muster.client.InstanceKey;
import dev.muster.client.ServiceInstance;
import dev.muster.config.system.SystemNames;
import java.util.regex.Pattern;

/**
 * The registration of the keeper itself, as an instance with the name of its host. It belongs to the session of the
 * keeper's units, so the registry reports when a host has no keeper any more. Stateless.
 */
final class KeeperRegistration {
    /** The name in {@link dev.muster.keeper.registration.UnitRegistrations}. No unit can have this name. */
    static final String NAME = "+keeper";

    /** The remedy if another keeper uses the same host name. */
    static final String REMEDY = "give each keeper another --host";

    /** A valid endpoint host: a DNS name whose last label is not a number. */
    private static final Pattern DNS_NAME = Pattern.compile(
            "(?:[a-z0-9_](?:[a-z0-9_-]{0,61}[a-z0-9_])?\\.)*(?![0-9]+$)[a-z0-9_](?:[a-z0-9_-]{0,61}[a-z0-9_])?");

    private KeeperRegistration() {}

    /** The key of the keeper's instance. */
    static InstanceKey key(String host) {
        return InstanceKey.of(SystemNames.NAMESPACE, SystemNames.KEEPERS, host);
    }

    /** The keeper's instance. Its port is a placeholder, because a keeper does not accept remote connections. */
    static ServiceInstance of(KeeperConfig config) {
        String host = DNS_NAME.matcher(config.host()).matches() ? config.host() : "localhost";
        return ServiceInstance.of(key(config.host()))
                .endpoint(new Endpoint("control", "unix", host, 1))
                .metadata("data", config.data().toString())
                .metadata("pid", Long.toString(ProcessHandle.current().pid()));
    }
}
