// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.dns;

import dev.muster.bridge.BoundedCache;
import dev.muster.bridge.View;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.name.ServiceName;
import java.util.List;

/**
 * The names of the zone {@code muster}. Confined to one thread.
 *
 * <ul>
 *   <li>{@code orders.service.muster}: a service of the default namespace
 *   <li>{@code orders.test.ns.muster}: a service of the namespace "test"
 *   <li>{@code _orders._tcp.service.muster}: the same service, as RFC 2782 names it
 *   <li>{@code _grpc._tcp.orders.service.muster}: the endpoints with the name "grpc"
 *   <li>{@code 0a000005.addr.muster}: the address 10.0.0.5
 * </ul>
 *
 * <p>Resolvers ask for the upper parts of a name first, and conclude from a missing one that there is nothing below it. So only
 * names that cannot have others below them are missing.
 */
final class Zone {
    private static final String SERVICES = "service";
    private static final String NAMESPACES = "ns";
    private static final String TCP = "_tcp";
    /** No record has it. */
    private static final int NO_TYPE = 0;

    private final BoundedCache<Key, Cached> cache = new BoundedCache<>();

    private record Key(ServiceName service, String endpoint) {}

    /** Contains no state, which would otherwise stay in memory after the last client has gone. */
    private record Cached(long epoch, long revision, ServiceRecords records) {}

    /** {@code labels} are the parts of the name in lower case. */
    DnsAnswer answer(List<String> labels, int type, View view) {
        if (!contains(labels)) {
            return DnsAnswer.of(ResponseCode.REFUSED);
        }
        List<String> rest = withoutLast(labels);
        if (rest.isEmpty()) {
            return type == RecordType.SOA
                    ? new DnsAnswer(
                            ResponseCode.NO_ERROR,
                            List.of(DnsResponse.startOfAuthority(ResourceRecord.ASKED_NAME)),
                            List.of(),
                            false)
                    : DnsAnswer.NO_RECORDS;
        }
        List<String> below = withoutLast(rest);
        return switch (rest.get(rest.size() - 1)) {
            case SERVICES -> services(ServiceName.DEFAULT_NAMESPACE, below, type, view);
            case NAMESPACES ->
                below.isEmpty()
                        ? DnsAnswer.NO_RECORDS
                        : services(below.get(below.size() - 1), withoutLast(below), type, view);
            case Names.ADDRESSES -> below.isEmpty() ? DnsAnswer.NO_RECORDS : address(below, type);
            default -> DnsAnswer.of(ResponseCode.NO_SUCH_NAME);
        };
    }

    static boolean contains(List<String> labels) {
        return !labels.isEmpty() && labels.get(labels.size() - 1).equals(Names.ZONE);
    }

    private static DnsAnswer address(List<String> labels, int type) {
        byte[] address = labels.size() == 1 ? Names.parse(labels.get(0)) : null;
        if (address == null) {
            return DnsAnswer.of(ResponseCode.NO_SUCH_NAME);
        }
        ResourceRecord record = ServiceRecords.address(ResourceRecord.ASKED_NAME, address);
        return record.type() == type || type == RecordType.ANY
                ? DnsAnswer.addresses(List.of(record))
                : DnsAnswer.NO_RECORDS;
    }

    private DnsAnswer services(String namespace, List<String> labels, int type, View view) {
        int tcp = labels.indexOf(TCP);
        int last = labels.size() - 1;
        if (labels.isEmpty() || (tcp == 0 && last == 0)) {
            return DnsAnswer.NO_RECORDS;
        }
        if (tcp < 0) {
            return service(namespace, String.join(".", labels), "", type, view);
        }
        if (tcp == 0) {
            return service(namespace, String.join(".", labels.subList(1, labels.size())), "", NO_TYPE, view);
        }
        String first = labels.get(0);
        int servers = type == RecordType.SRV ? type : NO_TYPE;
        if (first.startsWith("_") && tcp == last) {
            return service(namespace, String.join(".", labels.subList(0, tcp)).substring(1), "", servers, view);
        }
        if (first.startsWith("_") && tcp == 1) {
            String service = String.join(".", labels.subList(2, labels.size()));
            return service(namespace, service, first.substring(1), servers, view);
        }
        return DnsAnswer.of(ResponseCode.NO_SUCH_NAME);
    }

    private DnsAnswer service(String namespace, String service, String endpoint, int type, View view) {
        ServiceEntry found = view.service(ServiceName.of(namespace, service));
        return found == null ? DnsAnswer.of(ResponseCode.NO_SUCH_NAME) : answer(records(found, endpoint, view), type);
    }

    private static DnsAnswer answer(ServiceRecords records, int type) {
        return switch (type) {
            case RecordType.A, RecordType.ANY -> DnsAnswer.addresses(records.ipv4());
            case RecordType.AAAA -> DnsAnswer.addresses(records.ipv6());
            case RecordType.SRV -> new DnsAnswer(ResponseCode.NO_ERROR, records.servers(), records.targets(), false);
            default -> DnsAnswer.NO_RECORDS;
        };
    }

    private ServiceRecords records(ServiceEntry service, String endpoint, View view) {
        Key key = new Key(service.name(), endpoint);
        long epoch = view.state().epochId();
        Cached known = cache.get(key);
        if (known == null || known.epoch() != epoch || known.revision() != service.revision()) {
            known = new Cached(epoch, service.revision(), ServiceRecords.of(service, endpoint));
            long keyBytes = BoundedCache.bytesOf(List.of(service.namespace(), service.service(), endpoint));
            cache.put(key, known, keyBytes + known.records().bytes());
        }
        return known.records();
    }

    private static List<String> withoutLast(List<String> labels) {
        return labels.subList(0, labels.size() - 1);
    }
}
