// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.dns;

import com.google.protobuf.ByteString;
import dev.muster.bridge.BridgeInstances;
import dev.muster.bridge.ConsulTags;
import dev.muster.core.Limits;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The records of a service: those of its instances that take requests, ordered by id. Immutable.
 *
 * @param ipv4 the addresses of type A under the name of the service
 * @param ipv6 the addresses of type AAAA under the name of the service
 * @param servers the records of type SRV
 * @param targets the A and AAAA records for the target names in the SRV records
 */
record ServiceRecords(
        List<ResourceRecord> ipv4,
        List<ResourceRecord> ipv6,
        List<ResourceRecord> servers,
        List<ResourceRecord> targets) {
    /** The maximum number of instances in the records of a service; more than the largest message can contain. */
    private static final int MAX_INSTANCES = 4_096;

    /** Estimated heap bytes per record, without its name and its data. */
    private static final int RECORD_BYTES = 120;

    /**
     * The largest factor by which SRV weights are scaled up. They are scaled because HAProxy divides weights by 256 and rounds up, which
     * would make all small weights equal.
     */
    private static final int MAX_WEIGHT_FACTOR = 256;

    private record Server(Endpoint endpoint, int weight) {}

    /**
     * The instances and the endpoint of a service that a DNS name asks for.
     *
     * @param endpoint the name of an endpoint; empty for the main endpoint of each instance
     * @param tag the tag that instances need; empty for all instances
     * @param addressDomain the domain of the SRV target names that are generated for IP addresses
     */
    record Selection(String endpoint, String tag, String addressDomain) {
        boolean includes(Instance instance) {
            return tag.isEmpty() || ConsulTags.contain(ConsulTags.of(instance), tag);
        }
    }

    static ServiceRecords of(ServiceEntry service, Selection selection) {
        List<Server> found = new ArrayList<>();
        for (InstanceRecord record : service.instances()) {
            if (found.size() == MAX_INSTANCES) {
                break;
            }
            if (record.serving()) {
                Instance instance = record.toInstance();
                if (BridgeInstances.takesRequests(instance) && selection.includes(instance)) {
                    endpoint(instance, selection.endpoint())
                            .ifPresent(at -> found.add(new Server(at, instance.getWeight())));
                }
            }
        }
        int highest = found.stream().mapToInt(Server::weight).max().orElse(1);
        int factor = Math.min(MAX_WEIGHT_FACTOR, Limits.MAX_WEIGHT / highest);
        List<ResourceRecord> servers = new ArrayList<>();
        Map<String, byte[]> addresses = new LinkedHashMap<>();
        for (Server server : found) {
            String host = server.endpoint().getHost();
            byte[] address = DnsNames.address(host);
            String target = address == null ? host : DnsNames.of(address, selection.addressDomain());
            if (address != null) {
                addresses.put(target, address);
            }
            servers.add(server(target, server.endpoint().getPort(), server.weight() * factor));
        }
        return new ServiceRecords(
                addresses(addresses, true),
                addresses(addresses, false),
                List.copyOf(servers),
                addresses.entrySet().stream()
                        .map(named -> ResourceRecord.address(DnsNames.encode(named.getKey()), named.getValue()))
                        .toList());
    }

    /** The memory that the records need. */
    long bytes() {
        return Stream.of(ipv4, ipv6, servers, targets)
                .flatMap(List::stream)
                .mapToLong(record -> (long) RECORD_BYTES
                        + record.name().size()
                        + record.data().size())
                .sum();
    }

    private static Optional<Endpoint> endpoint(Instance instance, String name) {
        return name.isEmpty()
                ? Optional.of(BridgeInstances.mainEndpoint(instance))
                : instance.getEndpointsList().stream()
                        .filter(endpoint -> endpoint.getName().equals(name))
                        .findFirst();
    }

    private static List<ResourceRecord> addresses(Map<String, byte[]> addresses, boolean isIpv4) {
        return addresses.values().stream()
                .filter(address -> (address.length == ResourceRecord.IPV4_BYTES) == isIpv4)
                .map(address -> ResourceRecord.address(ResourceRecord.ASKED_NAME, address))
                .toList();
    }

    private static ResourceRecord server(String target, int port, int weight) {
        ByteString priorityWeightAndPort = ByteString.copyFrom(ByteBuffer.allocate(6)
                .putShort((short) 0)
                .putShort((short) weight)
                .putShort((short) port)
                .flip());
        return new ResourceRecord(
                ResourceRecord.ASKED_NAME, RecordType.SRV, priorityWeightAndPort.concat(DnsNames.encode(target)));
    }
}
