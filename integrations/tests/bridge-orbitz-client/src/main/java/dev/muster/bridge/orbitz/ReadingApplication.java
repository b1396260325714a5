// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.orbitz;

import com.orbitz.consul.Consul;
import com.orbitz.consul.cache.ServiceHealthCache;
import com.orbitz.consul.model.health.ServiceHealth;
import java.util.Collection;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;

/** Makes each read once, and then prints the instances of a service whenever they change. */
public final class ReadingApplication {
    /** The cache refuses to start with the default, which is not longer than its blocking queries. */
    private static final long READ_TIMEOUT_MILLIS = 30_000;

    private ReadingApplication() {}

    /** Arguments: the URL of the registry, and the service. */
    public static void main(String[] arguments) throws InterruptedException {
        Consul consul = Consul.builder()
                .withUrl(arguments[0])
                .withReadTimeoutMillis(READ_TIMEOUT_MILLIS)
                .build();
        String service = arguments[1];
        System.out.println(
                "agent in " + consul.agentClient().getAgent().getConfig().getDatacenter());
        System.out.println("data centers " + consul.catalogClient().getDatacenters());
        System.out.println("peers " + consul.statusClient().getPeers().size());
        System.out.println(
                "nodes " + consul.catalogClient().getNodes().getResponse().size());
        System.out.println("catalog "
                + consul.catalogClient().getService(service).getResponse().size());
        System.out.println("checks "
                + consul.healthClient().getServiceChecks(service).getResponse().size());
        print(
                "healthy",
                consul.healthClient().getHealthyServiceInstances(service).getResponse());

        try (ServiceHealthCache cache = ServiceHealthCache.newCache(consul.healthClient(), service)) {
            cache.addListener(instances -> print("knows", instances.values()));
            cache.start();
            new CountDownLatch(1).await();
        }
    }

    private static void print(String label, Collection<ServiceHealth> instances) {
        System.out.println(instances.stream()
                .map(ServiceHealth::getService)
                .map(instance -> instance.getService() + "/" + instance.getAddress() + ":" + instance.getPort())
                .collect(Collectors.joining(" ", label + " ", "")));
    }
}
