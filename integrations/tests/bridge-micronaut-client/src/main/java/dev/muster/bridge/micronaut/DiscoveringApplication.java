// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.micronaut;

import io.micronaut.discovery.DiscoveryClient;
import io.micronaut.runtime.Micronaut;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;

/**
 * An application that registers itself as Micronaut does it. Prints twice a second which instances it knows, in one line:
 * {@code knows billing/10.0.0.5:80 orders/10.0.0.6:8080}.
 */
public final class DiscoveringApplication {
    private static final long INTERVAL_MILLIS = 500;

    private DiscoveringApplication() {}

    public static void main(String[] arguments) throws InterruptedException {
        // Without the deduction of the environment, Micronaut does not ask for the metadata of a cloud platform.
        DiscoveryClient discovery = Micronaut.build(arguments)
                .deduceEnvironment(false)
                .deduceCloudEnvironment(false)
                .start()
                .getBean(DiscoveryClient.class);
        while (true) {
            try {
                System.out.println("knows " + known(discovery));
            } catch (RuntimeException e) {
                System.out.println("the lookup has failed: " + e);
            }
            TimeUnit.MILLISECONDS.sleep(INTERVAL_MILLIS);
        }
    }

    private static String known(DiscoveryClient discovery) {
        return Flux.from(discovery.getServiceIds())
                .flatMapIterable(services -> services)
                .flatMap(service -> Flux.from(discovery.getInstances(service))
                        .flatMapIterable(instances -> instances)
                        .map(instance -> service + "/" + instance.getHost() + ":" + instance.getPort()))
                .sort()
                .toStream()
                .collect(Collectors.joining(" "));
    }
}
