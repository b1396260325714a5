// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import dev.muster.client.Endpoint;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;

/** Converts instances to the form of Spring Cloud, which has one endpoint. Stateless. */
final class SpringInstance {
    private SpringInstance() {}

    /** Returns the instance with its first HTTP endpoint, or with its first endpoint if it has none for HTTP. */
    static ServiceInstance of(dev.muster.client.ServiceInstance instance) {
        Endpoint endpoint = instance.endpoints().stream()
                .filter(each -> each.protocol().startsWith("http"))
                .findFirst()
                .orElse(instance.endpoints().get(0));
        Map<String, String> metadata = new TreeMap<>(instance.metadata());
        metadata.put("zone", instance.zone().isEmpty() ? metadata.getOrDefault("zone", "") : instance.zone());
        metadata.put("weight", String.valueOf(instance.weight()));
        return new DefaultServiceInstance(
                instance.id(),
                instance.service(),
                hostInUri(endpoint.host()),
                endpoint.port(),
                endpoint.protocol().equals("https"),
                metadata);
    }

    /** Spring Cloud puts the host into URIs as it is, and an IPv6 address needs brackets there. */
    private static String hostInUri(String host) {
        return host.indexOf(':') >= 0 ? "[" + host + "]" : host;
    }
}
