// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.util.Objects;

/**
 * What a {@link Maintenance} covers: a host, a service, or one instance. Immutable. The registry checks lengths and characters.
 *
 * @param host the host; empty for a service or an instance
 * @param namespace the namespace of the service; empty for a host, and for the client's default namespace
 * @param service the service; empty for a host
 * @param id the instance; empty for a host or a whole service
 */
public record MaintenanceScope(String host, String namespace, String service, String id) {
    /** Checks for nulls. */
    public MaintenanceScope {
        Objects.requireNonNull(host, "host");
        Objects.requireNonNull(namespace, "namespace");
        Objects.requireNonNull(service, "service");
        Objects.requireNonNull(id, "id");
    }

    /**
     * Covers the instances of all namespaces that have an endpoint at this host. Names are not resolved: give the name or the address
     * that the endpoints contain.
     */
    public static MaintenanceScope host(String host) {
        return new MaintenanceScope(host, "", "", "");
    }

    /** Covers a service in the client's default namespace. */
    public static MaintenanceScope service(String service) {
        return service("", service);
    }

    /** Covers a service in the given namespace. */
    public static MaintenanceScope service(String namespace, String service) {
        return new MaintenanceScope("", namespace, service, "");
    }

    /**
     * Covers each incarnation of one instance.
     *
     * @throws IllegalArgumentException if the id is empty, which would cover the whole service
     */
    public static MaintenanceScope instance(InstanceKey key) {
        if (Objects.requireNonNull(key, "key").id().isEmpty()) {
            throw new IllegalArgumentException(
                    "id: empty (expected: the id of an instance; MaintenanceScope.service covers a whole service)");
        }
        return new MaintenanceScope("", key.namespace(), key.service(), key.id());
    }

    /** Returns a text for people, such as {@code host alpha}, {@code service shop/orders} or {@code instance shop/orders/o1}. */
    @Override
    public String toString() {
        if (service.isEmpty()) {
            return "host " + host;
        }
        String name = namespace.isEmpty() ? service : namespace + "/" + service;
        return id.isEmpty() ? "service " + name : "instance " + name + "/" + id;
    }
}
