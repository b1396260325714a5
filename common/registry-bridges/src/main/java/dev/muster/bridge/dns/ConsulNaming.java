// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.dns;

import dev.muster.bridge.ClientView;
import dev.muster.bridge.dns.ServiceRecords.Selection;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.name.ServiceName;
import java.util.List;

/**
 * The names that Consul has for the services of the default namespace. Each can have the data center before the zone. Confined to one
 * thread.
 *
 * <ul>
 *   <li>{@code orders.service.consul}: a service
 *   <li>{@code v1.orders.service.consul}: its instances with the tag "v1"; a tag can contain dots, a service cannot
 *   <li>{@code _orders._v1.service.consul}, {@code _orders._v1.consul}: the same, as RFC 2782 names it; {@code _tcp} means any tag
 *   <li>{@code 0a000005.addr.consul}: the address 10.0.0.5
 * </ul>
 */
final class ConsulNaming implements ZoneResolver {
    private final String datacenter;
    private final String addressDomain;
    private final ServiceAnswers services;

    ConsulNaming(String zone, String datacenter, ServiceAnswers services) {
        this.datacenter = datacenter;
        this.addressDomain = DnsNames.ADDRESSES + "." + datacenter + "." + zone;
        this.services = services;
    }

    @Override
    public String addressDomain() {
        return addressDomain;
    }

    @Override
    public DnsAnswer answer(List<String> labels, int type, ClientView view) {
        String last = DnsNames.last(labels);
        List<String> below = DnsNames.withoutLast(labels, 1);
        if (last.equals(datacenter)) {
            return below.isEmpty() ? DnsAnswer.NO_RECORDS : inDatacenter(below, type, view);
        }
        if (!last.equals(DnsNames.SERVICES)
                && !below.isEmpty()
                && DnsNames.last(below).equals(DnsNames.SERVICES)) {
            // This cluster cannot know whether a service exists in another data center.
            return DnsAnswer.of(ResponseCode.SERVER_FAILURE);
        }
        return inDatacenter(labels, type, view);
    }

    private DnsAnswer inDatacenter(List<String> labels, int type, ClientView view) {
        List<String> below = DnsNames.withoutLast(labels, 1);
        return switch (DnsNames.last(labels)) {
            case DnsNames.SERVICES -> below.isEmpty() ? DnsAnswer.NO_RECORDS : services(below, type, view);
            case DnsNames.ADDRESSES -> DnsAnswer.ofAddressName(below, type);
            default -> hasUnderscores(labels) ? services(labels, type, view) : DnsAnswer.NO_SUCH_NAME;
        };
    }

    private DnsAnswer services(List<String> labels, int type, ClientView view) {
        String last = DnsNames.last(labels);
        if (!hasUnderscores(labels)) {
            return service(last, String.join(".", DnsNames.withoutLast(labels, 1)), type, view);
        }
        return labels.size() == 1
                ? DnsAnswer.NO_RECORDS
                : service(labels.get(0).substring(1), last.equals(DnsNames.TCP) ? "" : last.substring(1), type, view);
    }

    /** Whether the labels are {@code _SERVICE._TAG}, or only {@code _TAG}. */
    private static boolean hasUnderscores(List<String> labels) {
        return labels.size() <= 2 && labels.stream().allMatch(label -> label.length() > 1 && label.startsWith("_"));
    }

    private DnsAnswer service(String service, String tag, int type, ClientView view) {
        ServiceEntry found = view.service(ServiceName.of(ServiceName.DEFAULT_NAMESPACE, service));
        return found == null
                ? DnsAnswer.NO_SUCH_NAME
                : services.answer(found, new Selection("", tag, addressDomain), type, view);
    }
}
