// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The discovery clients of the application for its load balancer: selected instances that have a weight, and have not refused a connection. */
final class ReachableInstances {
    private ReachableInstances() {}

    /** Filters the instances of a blocking discovery client. Thread-safe. */
    record Blocking(DiscoveryClient all, ServiceLists lists, RefusedConnections refused) implements DiscoveryClient {
        @Override
        public String description() {
            return all.description();
        }

        @Override
        public List<ServiceInstance> getInstances(String serviceId) {
            return refused.removeFrom(
                    SpringInstanceConverter.preferWeighted(lists.select(serviceId, all.getInstances(serviceId))));
        }

        @Override
        public List<String> getServices() {
            return all.getServices();
        }
    }

    /** Filters the instances of a reactive discovery client. Thread-safe. */
    record Reactive(ReactiveDiscoveryClient all, ServiceLists lists, RefusedConnections refused)
            implements ReactiveDiscoveryClient {
        @Override
        public String description() {
            return all.description();
        }

        @Override
        public Flux<ServiceInstance> getInstances(String serviceId) {
            return all.getInstances(serviceId)
                    .collectList()
                    .flatMap(found -> select(serviceId, found))
                    .map(SpringInstanceConverter::preferWeighted)
                    .flatMapIterable(refused::removeFrom);
        }

        private Mono<List<ServiceInstance>> select(String service, List<ServiceInstance> found) {
            Mono<List<ServiceInstance>> selected = Mono.fromSupplier(() -> lists.select(service, found));
            return lists.selectsAtOnce(service) ? selected : selected.subscribeOn(Schedulers.boundedElastic());
        }

        @Override
        public Flux<String> getServices() {
            return all.getServices();
        }
    }
}
