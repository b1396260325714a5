// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import dev.muster.client.MusterClient;
import dev.muster.spring.ConfiguredClient;
import dev.muster.spring.MusterProperties;
import dev.muster.spring.MusterRoutingProperties;
import java.util.List;
import org.apache.commons.logging.Log;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.config.client.ConfigServerInstanceProvider;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Finds the config servers of an application. Until the application has a Muster client, each search creates a temporary client.
 * Later, Spring Cloud Config searches at each heartbeat event, on the thread that publishes the event. Those searches read the
 * application's live instance list and do not block. Thread-safe.
 */
final class ConfigServerLocator implements ConfigServerInstanceProvider.Function {
    private volatile @Nullable ConfigurableApplicationContext application;
    private volatile @Nullable String searched;
    private volatile List<ServiceInstance> last = List.of();

    /** Makes further searches use the lists of this application. */
    void follow(ConfigurableApplicationContext context) {
        application = context;
        String service = searched;
        if (service != null) {
            // Read the list once at startup, because only changes of a list that was read lead to heartbeat events.
            context.addApplicationListener(new ApplicationListener<ApplicationStartedEvent>() {
                @Override
                public void onApplicationEvent(ApplicationStartedEvent event) {
                    var unused = listed(service, context);
                }
            });
        }
    }

    /**
     * Returns no servers. Spring Cloud Config calls the other overload, except in its legacy bootstrap phase, in which beans are
     * available to find the servers.
     */
    @Override
    public List<ServiceInstance> apply(String service) {
        return List.of();
    }

    @Override
    public List<ServiceInstance> apply(String service, Binder binder, BindHandler handler, Log log) {
        searched = service;
        ConfigurableApplicationContext context = application;
        List<ServiceInstance> found = context == null ? search(service, binder) : listed(service, context);
        // Keep the last servers if none is found. Spring Cloud Config would otherwise fail or retry on the thread of
        // the event.
        if (!found.isEmpty()) {
            last = found;
        }
        return last;
    }

    private static List<ServiceInstance> listed(String service, ConfigurableApplicationContext context) {
        ServiceLists lists =
                context.isActive() ? context.getBeanProvider(ServiceLists.class).getIfAvailable() : null;
        return lists == null ? List.of() : lists.current(service).orElse(List.of());
    }

    private static List<ServiceInstance> search(String service, Binder binder) {
        MusterProperties properties = binder.bindOrCreate("muster", MusterProperties.class);
        if (!properties.enabled()) {
            return List.of();
        }
        try (MusterClient client = ConfiguredClient.connect(properties, "search for " + service, binder)) {
            // Use a view if there is a disk cache, because only a view falls back to the stored list.
            boolean hasCache = ConfiguredClient.cacheFolder(properties, binder).isPresent();
            var servers = hasCache
                    ? client.view(service).snapshot().serving()
                    : client.lookup(service).instances();
            return servers.stream()
                    .filter(MusterRoutingProperties.from(binder).selectorOf(service)::matches)
                    .map(SpringInstanceConverter::of)
                    .toList();
        }
    }
}
