// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.Rejection;
import dev.muster.core.keyspace.KeyRange;
import dev.muster.core.keyspace.Keyspace;
import dev.muster.core.keyspace.KeyspaceMessages;
import dev.muster.core.keyspace.Uint128;
import dev.muster.server.rpc.access.Visibility;
import dev.muster.v1.Header;
import dev.muster.v1.LedgerRequest;
import dev.muster.v1.LedgerResponse;
import dev.muster.v1.ListKeyspacesResponse;
import java.util.List;

/**
 * Lists keyspaces, and the ranges of a ledger in pages. A page starts above the last number of the previous page, so a
 * range that does not change appears exactly once. Stateless, thus thread-safe.
 */
final class LedgerPages {
    private LedgerPages() {}

    static ListKeyspacesResponse list(RegistryState state, Header header, Visibility visibility, long nowMillis) {
        ListKeyspacesResponse.Builder list = ListKeyspacesResponse.newBuilder()
                .setHeader(header)
                .setNewOnesClosed(state.keyspaces().closesNewOnes());
        for (Keyspace keyspace : state.keyspaces().all()) {
            if (visibility.includes(keyspace)) {
                list.addKeyspaces(KeyspaceMessages.of(keyspace, state.epochId(), nowMillis));
            }
        }
        return list.build();
    }

    static LedgerResponse page(RegistryState state, LedgerRequest request, Header header, long nowMillis) {
        Keyspace keyspace = state.keyspaces().get(request.getKeyspace());
        if (keyspace == null) {
            throw Rejection.keyspaceNotFound(request.getKeyspace());
        }
        int size = request.getPageSize() == 0 ? Limits.DEFAULT_PAGE_SIZE : request.getPageSize();
        List<KeyRange> ranges = keyspace.ranges(
                request.hasAbove() ? Uint128.of(request.getAbove()) : null, request.getSinceMillis(), size + 1);
        LedgerResponse.Builder page = LedgerResponse.newBuilder()
                .setHeader(header)
                .setKeyspace(KeyspaceMessages.of(keyspace, state.epochId(), nowMillis))
                .setMore(ranges.size() > size);
        ranges.stream().limit(size).map(KeyRange::toProto).forEach(page::addRanges);
        return page.build();
    }
}
