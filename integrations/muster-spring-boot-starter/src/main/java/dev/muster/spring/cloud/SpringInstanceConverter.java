// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import dev.muster.client.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;

/** Converts instances to the form of Spring Cloud, which has one endpoint. Stateless. */
final class SpringInstanceConverter {
    private SpringInstanceConverter() {}

    /** Returns the instance with its first HTTP endpoint, or with its first endpoint if it has none for HTTP. */
    static ServiceInstance of(dev.muster.client.ServiceInstance instance) {
        Endpoint endpoint = instance.endpoints().stream()
                .filter(each -> each.protocol().startsWith("http"))
                .findFirst()
                .orElse(instance.endpoints().get(0));
        Map<String, String> metadata = new TreeMap<>(instance.metadata());
        metadata.put("zone", instance.zone().isEmpty() ? metadata.getOrDefault("zone", "") : instance.zone());
        metadata.put("weight", String.valueOf(instance.weight()));
        ServiceInstance converted = new DefaultServiceInstance(
                instance.id(),
                instance.service(),
                hostInUri(endpoint.host()),
                endpoint.port(),
                endpoint.protocol().equals("https"),
                metadata);
        return instance.weight() == 0 ? new WithoutWeight(converted) : converted;
    }

    /**
     * Returns the instances without those that have the weight 0 in Muster, or all if no other is left. Spring Cloud would call them: it
     * ignores weights by default, and otherwise takes 0 for 1.
     */
    static List<ServiceInstance> preferWeighted(List<ServiceInstance> all) {
        List<ServiceInstance> weighted =
                all.stream().filter(each -> !(each instanceof WithoutWeight)).toList();
        return weighted.isEmpty() ? all : weighted;
    }

    /** Puts an IPv6 address in brackets, because Spring Cloud inserts the host into URIs as it is. */
    private static String hostInUri(String host) {
        return host.indexOf(':') >= 0 ? "[" + host + "]" : host;
    }

    /**
     * Marks an instance of Muster with the weight 0. The metadata is not enough for that, because instances of other registries may
     * have the same entry.
     */
    private static final class WithoutWeight extends DefaultServiceInstance {
        WithoutWeight(ServiceInstance of) {
            super(of.getInstanceId(), of.getServiceId(), of.getHost(), of.getPort(), of.isSecure(), of.getMetadata());
        }
    }
}
