// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import dev.muster.core.Limits;
import dev.muster.core.LockInstanceNames;
import dev.muster.core.RegistryState;
import dev.muster.core.Rejection;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.name.ServiceName;
import dev.muster.server.rpc.access.Visibility;
import dev.muster.v1.Header;
import dev.muster.v1.ListServicesRequest;
import dev.muster.v1.ListServicesResponse;
import dev.muster.v1.ServiceSummary;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/**
 * Lists services in pages. A page starts after the last name of the previous page, so a service that exists all the time
 * appears exactly once. Stateless, thus thread-safe.
 */
public final class ServicePages {
    private ServicePages() {}

    /** Returns the name after which the page starts. Throws a {@link Rejection} if the token is invalid. */
    public static ServiceName start(ListServicesRequest request) {
        if (request.getPageToken().isEmpty()) {
            return new ServiceName(request.getNamespace(), "");
        }
        String[] names = PageToken.decode(request.getPageToken(), request.getNamespace(), 2);
        return new ServiceName(names[0], names[1]);
    }

    static ListServicesResponse answer(
            RegistryState state, ListServicesRequest request, Header header, Visibility visibility) {
        int size = request.getPageSize() == 0 ? Limits.DEFAULT_PAGE_SIZE : request.getPageSize();
        ListServicesResponse.Builder page = ListServicesResponse.newBuilder().setHeader(header);
        Iterable<ServiceEntry> services = wanted(state, request, visibility);
        if (!request.getSelector().isEmpty()) {
            return selected(state, services, size, page.setSelector(request.getSelector()));
        }
        boolean isFirst = request.getPageToken().isEmpty();
        int total = 0;
        for (ServiceEntry service : services) {
            total++;
            if (total <= size) {
                page.addServices(summary(state, service));
            } else if (!isFirst) {
                break;
            }
        }
        if (total > size) {
            ServiceSummary last = page.getServices(size - 1);
            page.setNextPageToken(PageToken.of(last.getNamespace(), last.getService()));
        }
        return isFirst ? page.setTotal(total).build() : page.build();
    }

    /**
     * Builds a page for a request with a selector. The page also ends after a maximum number of examined instances, so
     * that it does not occupy a thread for long.
     */
    private static ListServicesResponse selected(
            RegistryState state, Iterable<ServiceEntry> services, int size, ListServicesResponse.Builder page) {
        InstanceSelectorFilter selection = new InstanceSelectorFilter(page.getSelector());
        int examined = 0;
        for (Iterator<ServiceEntry> rest = services.iterator(); rest.hasNext(); ) {
            ServiceEntry service = rest.next();
            List<InstanceRecord> selected = selection.of(service.instances());
            if (!selected.isEmpty()) {
                page.addServices(summary(state, service).toBuilder()
                        .setInstances(selected.size())
                        .setServing((int) selected.stream()
                                .filter(InstanceRecord::serving)
                                .count())
                        .setHeld(Lookups.held(state, selected)));
            }
            examined += service.size();
            if ((page.getServicesCount() == size || examined >= InstancePages.MAX_EXAMINED) && rest.hasNext()) {
                return page.setNextPageToken(PageToken.of(service.namespace(), service.service()))
                        .build();
            }
        }
        return page.build();
    }

    /** Returns the services from the start of the page on that the request asks for, apart from its selector. */
    private static Iterable<ServiceEntry> wanted(
            RegistryState state, ListServicesRequest request, Visibility visibility) {
        ServiceName after = start(request);
        Set<String> names = Set.copyOf(request.getNamesList());
        return () -> Streams.stream(state.catalog().servicesAfter(after.namespace(), after.service()))
                .takeWhile(service -> request.getNamespace().isEmpty()
                        || request.getNamespace().equals(service.namespace()))
                .filter(service -> service.size() > 0
                        && (names.isEmpty() || names.contains(service.name().toString()))
                        && isWanted(state, service, request)
                        && visibility.includes(service))
                .iterator();
    }

    private static boolean isWanted(RegistryState state, ServiceEntry service, ListServicesRequest request) {
        return (request.getContains().isEmpty()
                        || service.name().toString().contains(ServiceName.lowerCase(request.getContains())))
                && (!request.getImpaired() || isImpaired(state, service))
                && !((request.getWithoutLocks() || request.getNamespace().isEmpty())
                        && LockInstanceNames.isLock(service));
    }

    private static boolean isImpaired(RegistryState state, ServiceEntry service) {
        boolean lacksSome = service.serving() < service.size() || Lookups.held(state, service) > 0;
        return lacksSome
                && Iterables.any(
                        service.unordered(),
                        instance -> !instance.inMaintenance() && (!instance.serving() || state.isHeld(instance)));
    }

    private static ServiceSummary summary(RegistryState state, ServiceEntry service) {
        return ServiceSummary.newBuilder()
                .setNamespace(service.namespace())
                .setService(service.service())
                .setInstances(service.size())
                .setServing(service.serving())
                .setHeld(Lookups.held(state, service))
                .setRevision(service.revision())
                .build();
    }
}
