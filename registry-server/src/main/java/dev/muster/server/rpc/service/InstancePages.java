// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import com.google.common.collect.Lists;
import dev.muster.core.Limits;
import dev.muster.core.LockInstanceNames;
import dev.muster.core.RegistryState;
import dev.muster.core.Rejection;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.name.HostNames;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.server.rpc.access.Visibility;
import dev.muster.v1.Header;
import dev.muster.v1.ListInstancesRequest;
import dev.muster.v1.ListInstancesResponse;
import java.util.Collections;
import java.util.List;

/**
 * Collects a page of instances of all services. It ends when it is full, or after a maximum number of examined instances, so
 * that a search for a host or for metadata does not occupy a thread for long. Confined to one thread.
 */
final class InstancePages {
    /** The maximum number of instances that are examined for one page. */
    static final int MAX_EXAMINED = 10_000;

    private final ListInstancesRequest request;
    private final InstanceSelectorFilter selection;
    private final int size;
    private final ListInstancesResponse.Builder page;
    private InstanceName last;
    private int examined;
    private int bytes;

    private InstancePages(ListInstancesRequest request, Header header) {
        this.request = request;
        this.size = request.getPageSize() == 0 ? Limits.DEFAULT_PAGE_SIZE : request.getPageSize();
        this.page = ListInstancesResponse.newBuilder().setHeader(header);
        this.last = start(request);
        this.selection = new InstanceSelectorFilter(request.getSelector());
        if (!request.getSelector().isEmpty()) {
            page.setSelector(request.getSelector());
        }
    }

    /** Returns the instance after which the page starts. Throws a {@link Rejection} if the token is invalid. */
    static InstanceName start(ListInstancesRequest request) {
        if (request.getPageToken().isEmpty()) {
            return new InstanceName(new ServiceName(request.getNamespace(), ""), "");
        }
        String[] names = PageToken.decode(request.getPageToken(), request.getNamespace(), 3);
        return new InstanceName(new ServiceName(names[0], names[1]), names[2]);
    }

    static ListInstancesResponse answer(
            RegistryState state, ListInstancesRequest request, Header header, Visibility visibility) {
        return new InstancePages(request, header).read(state, visibility);
    }

    private ListInstancesResponse read(RegistryState state, Visibility visibility) {
        InstanceName after = last;
        ServiceEntry begun = state.catalog().service(after.service());
        boolean isFull = begun != null && visibility.includes(begun) && !add(begun, after.id());
        for (ServiceEntry service : state.catalog()
                .servicesAfter(after.service().namespace(), after.service().service())) {
            boolean isWanted =
                    request.getNamespace().isEmpty() || request.getNamespace().equals(service.namespace());
            if (isFull || !isWanted) {
                break;
            }
            boolean isListed = !request.getNamespace().isEmpty() || !LockInstanceNames.isLock(service);
            isFull = isListed && visibility.includes(service) && !add(service, "");
        }
        return isFull
                ? page.setNextPageToken(PageToken.of(
                                last.service().namespace(), last.service().service(), last.id()))
                        .build()
                : page.build();
    }

    /**
     * Adds the matching instances of the service whose ids sort after {@code afterId}. Returns false if the page ends
     * before the last instance of the service.
     */
    private boolean add(ServiceEntry service, String afterId) {
        List<InstanceRecord> all = service.instances();
        int place = Collections.binarySearch(Lists.transform(all, InstanceRecord::id), afterId);
        for (InstanceRecord instance : all.subList(place < 0 ? -place - 1 : place + 1, all.size())) {
            if (page.getInstancesCount() == size || bytes > Limits.MAX_FRAME_BYTES || examined == MAX_EXAMINED) {
                return false;
            }
            examined++;
            if (isAtHost(instance) && selection.includes(instance)) {
                page.addInstances(instance.toInstance());
                bytes += instance.size();
            }
            last = instance.key();
        }
        return true;
    }

    private boolean isAtHost(InstanceRecord instance) {
        return request.getHost().isEmpty()
                || instance.hosts().stream().anyMatch(host -> HostNames.same(host, request.getHost()));
    }
}
