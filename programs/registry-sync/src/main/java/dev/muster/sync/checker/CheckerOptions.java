// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.checker;

import com.google.common.base.Ascii;
import dev.muster.client.Endpoint;
import dev.muster.client.InstanceKey;
import dev.muster.client.ServiceInstance;
import dev.muster.config.check.CheckerNames;
import dev.muster.config.check.ServicePatterns;
import dev.muster.config.system.SystemNames;
import dev.muster.sync.probe.AllowList;

/**
 * The settings of a checker. Immutable.
 *
 * @param name unique in the group
 * @param host the name of its machine
 * @param group the group whose checks it runs
 * @param services the services whose checks it runs
 * @param allowed where its probes may go
 */
public record CheckerOptions(String name, String host, String group, ServicePatterns services, AllowList allowed) {
    private static final int MAX_SHOWN_CHARS = 1_024;

    /** Returns the checker as the registry lists it. */
    ServiceInstance instance() {
        ServiceInstance instance = ServiceInstance.of(
                        InstanceKey.of(SystemNames.NAMESPACE, CheckerNames.service(group), name))
                // An instance needs an endpoint, but a checker has no port.
                .endpoint(new Endpoint("none", "none", "localhost", 1))
                .metadata(CheckerNames.HOST, host)
                .metadata(CheckerNames.ALLOW, Ascii.truncate(allowed.toString(), MAX_SHOWN_CHARS, "..."));
        return services.equals(ServicePatterns.ALL)
                ? instance
                : instance.metadata(CheckerNames.SERVICES, services.toString());
    }
}
