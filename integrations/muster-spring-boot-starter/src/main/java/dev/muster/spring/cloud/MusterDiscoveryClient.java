// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClient;

/**
 * Finds services for blocking applications. Uses the last known lists while the registry is away. Thread-safe.
 *
 * <p>The application caches the lists of the 10,000 most recently used services. A change of one of them causes a
 * {@code HeartbeatEvent} after 1 s; a change of any other service, or a new service, within 6 s. All changes until then
 * are batched into one event. While a gateway is still rebuilding its routes, the next event waits for up to 30 s.
 * Without changes, no event is published.
 *
 * <p>With a cache directory, each process starts by watching the services that the application has used in the last 7 days. Their
 * stored lists thus stay current, and calls do not wait for these lists during an outage.
 *
 * <p>If no node answers at startup, {@code getServices} returns those recently used services.
 */
public final class MusterDiscoveryClient implements DiscoveryClient {
    private final ServiceLists lists;
    private final ServiceNames names;
    private final ObjectProvider<DiscoveryClient> allClients;

    MusterDiscoveryClient(ServiceLists lists, ServiceNames names, ObjectProvider<DiscoveryClient> allClients) {
        this.lists = lists;
        this.names = names;
        this.allClients = allClients;
    }

    @Override
    public String description() {
        return "Muster";
    }

    @Override
    public int getOrder() {
        return ServiceLists.ORDER;
    }

    /**
     * Returns the serving instances. If Muster's first list of the service is late, returns the instances that another registry has.
     * This method asks the other registries itself, because Spring Cloud's composite client would not ask them after an exception.
     *
     * @throws dev.muster.client.MusterException if no list arrives in time, and no other registry has instances
     */
    @Override
    public List<ServiceInstance> getInstances(String serviceId) {
        return lists.soon(serviceId).or(() -> inOtherRegistries(serviceId)).orElseGet(() -> lists.instances(serviceId));
    }

    private Optional<List<ServiceInstance>> inOtherRegistries(String service) {
        List<DiscoveryClient> others = allClients.stream()
                .filter(client ->
                        !(client instanceof MusterDiscoveryClient || client instanceof CompositeDiscoveryClient))
                .collect(Collectors.toCollection(ArrayList::new));
        return Optional.of(new CompositeDiscoveryClient(others).getInstances(service))
                .filter(instances -> !instances.isEmpty());
    }

    @Override
    public List<String> getServices() {
        return names.get();
    }

    /**
     * Does nothing. The health indicator of Spring Cloud reports an exception as {@code DOWN}, but an application works while the
     * registry is away. The health indicator {@code muster} shows the problem.
     */
    @Override
    public void probe() {}
}
