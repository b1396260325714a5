// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import dev.muster.client.MusterClient;
import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/** Finds services for blocking applications. Uses the last known lists while the registry is away. Thread-safe. */
public final class MusterDiscoveryClient implements DiscoveryClient {
    private final MusterClient client;
    private final ServiceLists lists;
    private final ServiceNames names;

    MusterDiscoveryClient(MusterClient client, ServiceLists lists, ServiceNames names) {
        this.client = client;
        this.lists = lists;
        this.names = names;
    }

    @Override
    public String description() {
        return "Muster";
    }

    @Override
    public int getOrder() {
        return ServiceLists.ORDER;
    }

    @Override
    public List<ServiceInstance> getInstances(String serviceId) {
        return lists.instances(serviceId);
    }

    @Override
    public List<String> getServices() {
        return names.get();
    }

    /**
     * Checks whether the client reaches the registry, without a call. The health indicator of Spring Cloud uses it if
     * {@code spring.cloud.discovery.client.health-indicator.use-services-query} is false.
     *
     * @throws dev.muster.client.MusterException if no node is reachable, or the registry refuses the client
     */
    @Override
    public void probe() {
        client.problem().ifPresent(problem -> {
            throw problem;
        });
    }
}
