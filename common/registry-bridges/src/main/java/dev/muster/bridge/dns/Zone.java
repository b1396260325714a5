// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.dns;

import com.google.protobuf.ByteString;
import dev.muster.bridge.ClientView;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A zone: the records at its apex, and a {@link ZoneResolver} for the names below. Confined to one thread.
 *
 * <p>A name that has other names below it exists, even if it has no records. This matters because resolvers ask for the parent domains of
 * a name first, and conclude from NXDOMAIN for a parent that nothing exists below it (RFC 8020).
 */
final class Zone {
    private final String name;
    private final List<String> top;
    private final ZoneResolver naming;
    /** The SOA record for negative answers. With it, resolvers cache them for a second (RFC 2308). */
    private final ResourceRecord authority;

    Zone(String name, ZoneResolver naming) {
        this.name = name;
        this.top = List.of(name.split("\\.", -1));
        this.naming = naming;
        this.authority = startOfAuthority(DnsNames.encode(name));
    }

    /** The number of labels in the name of the zone. */
    int depth() {
        return top.size();
    }

    boolean contains(List<String> labels) {
        return labels.size() >= depth() && DnsNames.last(labels, depth()).equals(top);
    }

    /**
     * Answers a query for a name of this zone.
     *
     * @param labels the parts of the name in lower case
     * @param server the address to which the query was sent; the wildcard address if that is not known
     */
    DnsAnswer answer(List<String> labels, int type, ClientView view, InetAddress server) {
        List<String> below = DnsNames.withoutLast(labels, depth());
        DnsAnswer answer = below.isEmpty() ? atTop(type, server) : naming.answer(below, type, view);
        return answer.isNegative() ? answer.withAuthority(authority) : answer;
    }

    private DnsAnswer atTop(int type, InetAddress server) {
        return switch (type) {
            case RecordType.SOA -> DnsAnswer.of(List.of(startOfAuthority(ResourceRecord.ASKED_NAME)), List.of());
            case RecordType.NS ->
                server.isAnyLocalAddress()
                        ? DnsAnswer.of(ResponseCode.SERVER_FAILURE)
                        : nameServer(server.getAddress());
            default -> DnsAnswer.NO_RECORDS;
        };
    }

    /** Returns the NS record. A node names only itself, because it does not know whether and where the others serve DNS. */
    private DnsAnswer nameServer(byte[] address) {
        ByteString target = DnsNames.encode(DnsNames.of(address, naming.addressDomain()));
        return DnsAnswer.of(
                List.of(new ResourceRecord(ResourceRecord.ASKED_NAME, RecordType.NS, target)),
                List.of(ResourceRecord.address(target, address)));
    }

    private ResourceRecord startOfAuthority(ByteString owner) {
        // Serial number, refresh, retry, expire and the time for negative answers.
        ByteString times = ByteString.copyFrom(ByteBuffer.allocate(20)
                .putInt(1)
                .putInt(1)
                .putInt(1)
                .putInt(1)
                .putInt(1)
                .flip());
        return new ResourceRecord(
                owner,
                RecordType.SOA,
                DnsNames.encode(name)
                        .concat(DnsNames.encode("hostmaster." + name))
                        .concat(times));
    }
}
