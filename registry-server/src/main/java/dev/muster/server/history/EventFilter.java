// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.history;

import dev.muster.core.maintenance.Scope;
import dev.muster.core.name.HostNames;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.v1.Event;
import java.util.EnumSet;
import java.util.Set;

/** Tests whether events match the filter of a request. Immutable. */
final class EventFilter {
    private final dev.muster.v1.EventFilter filter;
    private final Set<dev.muster.v1.EventType> types;
    private final String namespace;
    private final String service;

    /** The filter must be valid. */
    EventFilter(dev.muster.v1.EventFilter filter) {
        this.filter = filter;
        this.types = EnumSet.noneOf(dev.muster.v1.EventType.class);
        this.types.addAll(filter.getTypesList());
        ServiceName name = filter.getService().isEmpty()
                ? new ServiceName(filter.getNamespace(), "")
                : ServiceName.of(filter.getNamespace(), filter.getService());
        this.namespace = name.namespace();
        this.service = name.service();
    }

    boolean matches(Event event) {
        return matchesTime(event)
                && (types.isEmpty() || types.contains(event.getType()))
                && (filter.getActor().isEmpty() || filter.getActor().equals(event.getActor()))
                && (filter.getLease() == 0 || filter.getLease() == event.getLease())
                && matchesHost(event)
                && matchesKey(event);
    }

    /**
     * Whether the reader can stop: neither this event nor the next ones in reading direction can match, because time
     * never decreases in the log.
     */
    boolean isPast(Event event, boolean backwards) {
        return backwards
                ? event.getTimeMillis() < filter.getFromMillis()
                : filter.getBeforeMillis() != 0 && event.getTimeMillis() >= filter.getBeforeMillis();
    }

    /** The time of the oldest events that can match, 0 for any time. */
    long fromMillis() {
        return filter.getFromMillis();
    }

    private boolean matchesTime(Event event) {
        return event.getTimeMillis() >= filter.getFromMillis() && !isPast(event, false);
    }

    private boolean matchesHost(Event event) {
        return filter.getHost().isEmpty()
                || HostNames.same(event.getMaintenance().getScope().getHost(), filter.getHost())
                || event.getPast().getInstance().getEndpointsList().stream()
                        .anyMatch(endpoint -> HostNames.same(endpoint.getHost(), filter.getHost()));
    }

    private boolean matchesKey(Event event) {
        if (namespace.isEmpty()) {
            return true;
        }
        Scope scope = event.hasMaintenance() ? Scope.of(event.getMaintenance().getScope()) : Scope.LOWEST;
        InstanceName key =
                event.hasKey() ? InstanceName.of(event.getKey()) : new InstanceName(scope.service(), scope.id());
        return key.service().namespace().equals(namespace)
                && (service.isEmpty() || key.service().service().equals(service))
                && (filter.getId().isEmpty() || key.id().equals(filter.getId()));
    }
}
