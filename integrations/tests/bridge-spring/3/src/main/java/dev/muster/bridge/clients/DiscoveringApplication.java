// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.clients;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * An application that registers itself as Spring Cloud does it. Prints twice a second which instances it knows, in one line:
 * {@code knows billing/10.0.0.5:80 orders/10.0.0.6:8080}. It stops that after a failed lookup, unless it has the argument
 * {@code --outages}.
 */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
@RestController
public class DiscoveringApplication {
    private static final long INTERVAL_MILLIS = 500;

    public static void main(String[] arguments) throws InterruptedException {
        DiscoveryClient discovery =
                SpringApplication.run(DiscoveringApplication.class, arguments).getBean(DiscoveryClient.class);
        while (true) {
            try {
                System.out.println("knows " + String.join(" ", known(discovery)));
            } catch (RuntimeException e) {
                if (!Arrays.asList(arguments).contains("--outages")) {
                    throw e;
                }
                System.out.println("the lookup has failed: " + e);
            }
            TimeUnit.MILLISECONDS.sleep(INTERVAL_MILLIS);
        }
    }

    /** The page that Spring Cloud Consul names in its check by default. */
    @GetMapping("/actuator/health")
    public String health() {
        return "UP";
    }

    private static List<String> known(DiscoveryClient discovery) {
        return discovery.getServices().stream()
                .flatMap(service -> discovery.getInstances(service).stream()
                        .map(instance -> service + "/" + instance.getHost() + ":" + instance.getPort()))
                .sorted()
                .toList();
    }
}
