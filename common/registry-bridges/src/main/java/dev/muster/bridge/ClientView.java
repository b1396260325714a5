// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge;

import dev.muster.core.RegistryState;
import dev.muster.core.access.AccessControl;
import dev.muster.core.access.Resource;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.name.ServiceName;
import dev.muster.v1.Permission;
import dev.muster.v1.Principal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A state of the registry, as one client may see it. Immutable.
 *
 * @param identity the authenticated principal; empty for a client without credentials
 */
public record ClientView(RegistryState state, String identity) {
    /** Returns the service; null if it does not exist or the client may not read it. */
    public @Nullable ServiceEntry service(ServiceName name) {
        ServiceEntry service = state.catalog().service(name);
        return service == null || !includes(service.name()) ? null : service;
    }

    /** Returns the services of a namespace that have instances and that the client may read, ordered by name. */
    public List<ServiceEntry> services(String namespace) {
        List<ServiceEntry> services = new ArrayList<>();
        for (ServiceEntry service : state.catalog().servicesAfter(namespace, "")) {
            if (!service.namespace().equals(namespace)) {
                break;
            }
            if (service.size() > 0 && includes(service.name())) {
                services.add(service);
            }
        }
        return services;
    }

    /** Returns the last revision that changed a service of the namespace which the client may read; 0 if there is none. */
    public long revision(String namespace) {
        long newest = 0;
        for (ServiceEntry service : state.catalog().servicesAfter(namespace, "")) {
            if (!service.namespace().equals(namespace)) {
                break;
            }
            // A service without instances also counts: the last one may have been removed just now.
            if (service.revision() > newest && includes(service.name())) {
                newest = service.revision();
            }
        }
        return newest;
    }

    /**
     * Returns the roles of the client, as a cache key. While the access rules stay the same, clients with equal roles see the same
     * services.
     */
    public List<String> roles() {
        AccessControl access = state.access();
        if (access.isOpen()) {
            return List.of();
        }
        Principal principal = access.principal(identity);
        return principal == null ? List.of(identity) : List.copyOf(principal.getRolesList());
    }

    /** Whether the client may read the service, which does not have to exist. */
    public boolean includes(ServiceName service) {
        return state.access()
                .allows(identity, Permission.PERMISSION_READ, new Resource(service.namespace(), service.service()));
    }
}
