// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;

/** The discovery clients of the application for its load balancer: without instances that refused a connection. */
final class ReachableInstances {
    private ReachableInstances() {}

    /** Thread-safe. */
    record Blocking(DiscoveryClient all, RefusedConnections refused) implements DiscoveryClient {
        @Override
        public String description() {
            return all.description();
        }

        @Override
        public List<ServiceInstance> getInstances(String serviceId) {
            return refused.removeFrom(all.getInstances(serviceId));
        }

        @Override
        public List<String> getServices() {
            return all.getServices();
        }
    }

    /** Thread-safe. */
    record Reactive(ReactiveDiscoveryClient all, RefusedConnections refused) implements ReactiveDiscoveryClient {
        @Override
        public String description() {
            return all.description();
        }

        @Override
        public Flux<ServiceInstance> getInstances(String serviceId) {
            return all.getInstances(serviceId).collectList().flatMapIterable(refused::removeFrom);
        }

        @Override
        public Flux<String> getServices() {
            return all.getServices();
        }
    }
}
