// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.dns;

import dev.muster.bridge.ClientView;
import dev.muster.bridge.dns.ServiceRecords.Selection;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.name.ServiceName;
import dev.muster.memory.BoundedCache;
import java.util.List;

/** Answers with the records of services, for all zones. Creates them again only when a service has changed. Confined to one thread. */
final class ServiceAnswers {
    private final BoundedCache cache;

    private record Key(ServiceName service, Selection selection) {}

    /**
     * The cached records of a service revision. Holds no registry state, which would otherwise stay in memory after the last client has
     * gone.
     */
    private record Cached(long epoch, long revision, ServiceRecords records) {}

    ServiceAnswers(BoundedCache cache) {
        this.cache = cache;
    }

    /** Returns the records of the requested type for the selected endpoints of a service. {@code service} has to come from {@code view}. */
    DnsAnswer answer(ServiceEntry service, Selection selection, int type, ClientView view) {
        return switch (type) {
            case RecordType.A, RecordType.ANY ->
                DnsAnswer.addresses(records(service, selection, view).ipv4());
            case RecordType.AAAA ->
                DnsAnswer.addresses(records(service, selection, view).ipv6());
            case RecordType.SRV -> {
                ServiceRecords records = records(service, selection, view);
                yield DnsAnswer.of(records.servers(), records.targets());
            }
            default -> DnsAnswer.NO_RECORDS;
        };
    }

    private ServiceRecords records(ServiceEntry service, Selection selection, ClientView view) {
        Key key = new Key(service.name(), selection);
        long epoch = view.state().epochId();
        Cached known = cache.get(key, Cached.class);
        if (known == null || known.epoch() != epoch || known.revision() != service.revision()) {
            known = new Cached(epoch, service.revision(), ServiceRecords.of(service, selection));
            long keyBytes = BoundedCache.bytesOf(
                    List.of(service.namespace(), service.service(), selection.endpoint(), selection.tag()));
            cache.put(key, known, keyBytes + known.records().bytes());
        }
        return known.records();
    }
}
