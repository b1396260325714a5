// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.access;

import dev.muster.core.access.AccessControl;
import dev.muster.core.access.Resource;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.keyspace.Keyspace;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.MaintenanceScope;
import dev.muster.v1.Permission;

/** Decides which parts of a list a caller may see. Uses the current rules, also for historical data. Immutable. */
public record Visibility(AccessControl access, String identity) {
    public boolean includes(ServiceEntry service) {
        return includes(service.namespace(), service.service());
    }

    public boolean includes(String namespace, String service) {
        return access.allows(identity, Permission.PERMISSION_READ, new Resource(namespace, service));
    }

    public boolean includes(Keyspace keyspace) {
        return includesKeyspace(keyspace.spec().name());
    }

    /**
     * Whether the caller may see the event. An event about an instance or a keyspace contains its data, and therefore
     * requires access to the instance's service or to the keyspace. Maintenance events are visible like the entries of
     * the maintenance list. Every client needs the event of a restore, to recognise the successor of its cluster. All
     * other events need the permission for events.
     */
    public boolean includes(Event event) {
        if (event.getType() == EventType.EVENT_TYPE_RESTORED) {
            return true;
        }
        if (event.hasKey()) {
            return access.allows(
                    identity,
                    Permission.PERMISSION_READ,
                    Resource.service(
                            event.getKey().getNamespace(), event.getKey().getService()));
        }
        if (event.hasMaintenance()) {
            MaintenanceScope scope = event.getMaintenance().getScope();
            return scope.getHost().isEmpty()
                    ? includes(scope.getNamespace(), scope.getService())
                    : access.allowsAny(identity, Permission.PERMISSION_READ);
        }
        return event.getKeyspace().isEmpty()
                ? access.allowsAny(identity, Permission.PERMISSION_EVENTS)
                : includesKeyspace(event.getKeyspace());
    }

    private boolean includesKeyspace(String name) {
        return access.allows(identity, Permission.PERMISSION_NUMBERS, Resource.keyspace(name));
    }
}
