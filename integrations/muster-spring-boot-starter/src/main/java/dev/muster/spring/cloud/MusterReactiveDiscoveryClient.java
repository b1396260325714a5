// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** Finds services for reactive applications. Blocks no thread of theirs. Thread-safe. */
public final class MusterReactiveDiscoveryClient implements ReactiveDiscoveryClient {
    private final ServiceLists lists;
    private final ServiceNames names;

    MusterReactiveDiscoveryClient(ServiceLists lists, ServiceNames names) {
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
    public Flux<ServiceInstance> getInstances(String serviceId) {
        Flux<ServiceInstance> instances = Flux.defer(() -> Flux.fromIterable(lists.instances(serviceId)));
        return Flux.defer(
                () -> lists.isReady(serviceId) ? instances : instances.subscribeOn(Schedulers.boundedElastic()));
    }

    @Override
    public Flux<String> getServices() {
        return Flux.defer(() -> Flux.fromIterable(names.get())).subscribeOn(Schedulers.boundedElastic());
    }
}
