// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.Rejection;
import dev.muster.core.lease.Lease;
import dev.muster.core.name.InstanceName;
import dev.muster.core.session.Session;
import dev.muster.core.validation.Validation;
import dev.muster.v1.ListLeasesRequest;
import dev.muster.v1.ListLeasesResponse;
import dev.muster.v1.ListedLease;
import java.util.List;

/** Creates the pages of the list of leases. The token of a page is the id of the lease before it. Stateless. */
final class LeaseList {
    private LeaseList() {}

    static ListLeasesResponse page(RegistryState state, ListLeasesRequest request) {
        Validation.pageSize(request.getPageSize());
        int size = request.getPageSize() == 0 ? Limits.DEFAULT_PAGE_SIZE : request.getPageSize();
        ListLeasesResponse.Builder page = ListLeasesResponse.newBuilder().setHeader(state.header(0));
        for (Lease lease : state.leases().after(position(request.getPageToken()))) {
            if (page.getLeasesCount() == size) {
                page.setNextPageToken(Long.toString(page.getLeases(size - 1).getLease()));
                break;
            }
            page.addLeases(describe(state, lease));
        }
        return page.build();
    }

    private static long position(String token) {
        if (!token.matches("[0-9]{0,18}")) {
            throw Rejection.invalid("page_token", token, "that of the previous page, or none");
        }
        return token.isEmpty() ? 0 : Long.parseLong(token);
    }

    private static ListedLease describe(RegistryState state, Lease lease) {
        Session session = state.sessions().get(lease.session());
        List<InstanceName> oldest = state.catalog().underLease(lease.id(), 1);
        return ListedLease.newBuilder()
                .setLease(lease.id())
                .setTtlMillis(lease.ttlMillis())
                .setPrincipal(lease.owner())
                .setSession(lease.session())
                .setClientName(session == null ? "" : session.clientName())
                .setHeld(lease.held())
                .setInstances(state.catalog().countUnderLease(lease.id()))
                .setExample(oldest.isEmpty() ? "" : oldest.get(0).toString())
                .build();
    }
}
