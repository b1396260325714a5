// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import dev.muster.client.MusterClient;
import dev.muster.spring.ConfiguredClient;
import dev.muster.spring.MusterProperties;
import java.util.List;
import org.apache.commons.logging.Log;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.config.client.ConfigServerInstanceProvider;

/**
 * Finds the config servers of an application that starts. Its own client does not exist yet, so each search has one. Stateless.
 */
final class ConfigServers implements ConfigServerInstanceProvider.Function {
    /** Spring Cloud Config calls the other method, except in its older bootstrap phase, which has beans. */
    @Override
    public List<ServiceInstance> apply(String service) {
        return List.of();
    }

    @Override
    public List<ServiceInstance> apply(String service, Binder binder, BindHandler handler, Log log) {
        MusterProperties properties = binder.bindOrCreate("muster", MusterProperties.class);
        if (!properties.enabled()) {
            return List.of();
        }
        try (MusterClient client = ConfiguredClient.connect(properties, "search for " + service)) {
            return client.lookup(service).instances().stream()
                    .map(SpringInstance::of)
                    .toList();
        }
    }
}
