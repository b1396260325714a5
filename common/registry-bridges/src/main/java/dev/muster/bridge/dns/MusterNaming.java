// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.dns;

import dev.muster.bridge.ClientView;
import dev.muster.bridge.dns.ServiceRecords.Selection;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.name.ServiceName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
 * <p>Services and namespaces can contain dots. If a name fits several services, it means the one with the shortest namespace.
 */
final class MusterNaming implements ZoneResolver {
    static final String ZONE = "muster";

    private static final String ADDRESS_DOMAIN = DnsNames.ADDRESSES + "." + ZONE;
    private static final String NAMESPACES = "ns";
    /** A record type that no record has. It yields an answer without records. */
    private static final int NO_TYPE = 0;

    private final ServiceAnswers services;
    private final DottedNameIndex dotted;

    MusterNaming(ServiceAnswers services, DottedNameIndex dotted) {
        this.services = services;
        this.dotted = dotted;
    }

    @Override
    public String addressDomain() {
        return ADDRESS_DOMAIN;
    }

    @Override
    public DnsAnswer answer(List<String> labels, int type, ClientView view) {
        List<String> below = DnsNames.withoutLast(labels, 1);
        return switch (DnsNames.last(labels)) {
            case DnsNames.SERVICES -> {
                DnsAnswer found = find(ServiceName.DEFAULT_NAMESPACE, below, type, view);
                yield found != null ? found : withoutService(inDefaultNamespace(below), view);
            }
            case NAMESPACES -> inAnyNamespace(below, type, view);
            case DnsNames.ADDRESSES -> DnsAnswer.ofAddressName(below, type);
            default -> DnsAnswer.NO_SUCH_NAME;
        };
    }

    private DnsAnswer inAnyNamespace(List<String> labels, int type, ClientView view) {
        for (int depth = 1; depth < labels.size(); depth++) {
            String namespace = String.join(".", DnsNames.last(labels, depth));
            DnsAnswer found = find(namespace, DnsNames.withoutLast(labels, depth), type, view);
            if (found != null) {
                return found;
            }
        }
        return withoutService(labels, view);
    }

    /** Returns the answer for the part of a name before its namespace; null if it names no service. */
    private @Nullable DnsAnswer find(String namespace, List<String> labels, int type, ClientView view) {
        int tcp = labels.indexOf(DnsNames.TCP);
        if (tcp < 0) {
            return service(namespace, String.join(".", labels), "", type, view);
        }
        String before = String.join(".", labels.subList(0, tcp));
        String after = String.join(".", labels.subList(tcp + 1, labels.size()));
        int servers = type == RecordType.SRV ? type : NO_TYPE;
        if (before.isEmpty()) {
            return service(namespace, after, "", NO_TYPE, view);
        }
        if (before.startsWith("_") && after.isEmpty()) {
            return service(namespace, before.substring(1), "", servers, view);
        }
        return before.startsWith("_") && tcp == 1
                ? service(namespace, after, before.substring(1), servers, view)
                : null;
    }

    private @Nullable DnsAnswer service(String namespace, String service, String endpoint, int type, ClientView view) {
        ServiceEntry found = view.service(ServiceName.of(namespace, service));
        return found == null ? null : services.answer(found, new Selection(endpoint, "", ADDRESS_DOMAIN), type, view);
    }

    /**
     * Answers for a name, including its namespace, that matches no service. The name exists without records if it is a single label or a
     * suffix of a service's name. Otherwise it does not exist (NXDOMAIN).
     */
    private DnsAnswer withoutService(List<String> labels, ClientView view) {
        List<String> end = new ArrayList<>(labels);
        end.remove(DnsNames.TCP);
        return end.size() <= 1 || dotted.anyEndsWith(String.join(".", end), view)
                ? DnsAnswer.NO_RECORDS
                : DnsAnswer.NO_SUCH_NAME;
    }

    private static List<String> inDefaultNamespace(List<String> labels) {
        List<String> complete = new ArrayList<>(labels);
        complete.add(ServiceName.DEFAULT_NAMESPACE);
        return complete;
    }
}
