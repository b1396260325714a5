// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.access;

import dev.muster.client.AccessAdmin;
import dev.muster.client.AccessList;
import dev.muster.client.Consistency;
import dev.muster.client.HealthAdmin;
import dev.muster.client.MusterClient;
import java.util.List;

/** Ends the access of a service that {@code muster undeploy} has removed from its last host. It can be repeated. Stateless. */
public final class ServiceAccessRevoker {
    private ServiceAccessRevoker() {}

    /**
     * Deletes the principal and the role of the service, unless it has a unit elsewhere.
     *
     * @param removedFrom the keepers from which the service was just removed; they are ignored, because their reports may be outdated
     * @return the other keepers that still have a unit of the service
     */
    public static List<String> dismiss(MusterClient client, String service, List<String> removedFrom) {
        List<String> others = keepersOf(client, service).stream()
                .filter(keeper -> !removedFrom.contains(keeper))
                .toList();
        if (others.isEmpty()) {
            AccessAdmin access = client.access();
            AccessList list = access.list();
            String role = ServiceAccess.ROLE_PREFIX + service;
            if (list.principals().stream()
                    .anyMatch(principal -> principal.name().equals(service)
                            && principal.roles().contains(role))) {
                access.deletePrincipal(service);
            }
            if (list.roles().stream().anyMatch(each -> each.name().equals(role))) {
                access.deleteRole(role);
            }
        }
        return others;
    }

    /** Returns the keepers that report a unit of the service. */
    private static List<String> keepersOf(MusterClient client, String service) {
        return client.health().units("", service, Consistency.LINEARIZABLE).stream()
                .filter(unit -> unit.manifest().equals(service))
                .map(HealthAdmin.Unit::host)
                .distinct()
                .toList();
    }
}
