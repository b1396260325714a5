// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.diagnosis;

import dev.muster.cli.doctor.Finding;
import dev.muster.client.Consistency;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.host.control.UnitStatus;
import dev.muster.host.control.UnitStatus.Instance;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds units that are registered twice, by this host's keeper and by their own program. The second registration is recognized as
 * another instance of the same service with a port of the unit and an address of this host. Resolves no host names. Stateless.
 */
final class DoubleListingFindings {
    private static final String SUBJECT = "keeper";

    private DoubleListingFindings() {}

    /** Returns the findings for {@code units}, as listed by {@code muster keeper ps}. */
    static List<Finding> of(MusterClient client, List<UnitStatus> units) {
        Map<LookupQuery, List<Instance>> services = units.stream()
                .flatMap(unit -> unit.instance().stream())
                .collect(Collectors.groupingBy(DoubleListingFindings::query, LinkedHashMap::new, Collectors.toList()));
        List<Finding> findings = new ArrayList<>();
        try {
            for (var service : services.entrySet()) {
                findings.addAll(check(client, service.getKey(), service.getValue()));
            }
        } catch (MusterException | SocketException e) {
            findings.add(Finding.note(
                    SUBJECT,
                    "it is unknown whether a unit is listed twice: " + e.getMessage(),
                    "correct the other findings, and run this again"));
        }
        return findings;
    }

    private static LookupQuery query(Instance unit) {
        return LookupQuery.of(unit.service())
                .namespace(unit.namespace())
                .withNotServing()
                .consistency(Consistency.LOCAL);
    }

    private static List<Finding> check(MusterClient client, LookupQuery service, List<Instance> units)
            throws SocketException {
        try {
            return inService(client.lookup(service).instances(), units);
        } catch (MusterException e) {
            if (e.reason() != MusterException.Reason.PERMISSION_DENIED) {
                throw e;
            }
            return List.of(Finding.note(
                    SUBJECT,
                    "it is unknown whether a unit of " + service.namespace() + "/" + service.service()
                            + " is listed twice: " + e.detail(),
                    "run this again with a token that may read the service"));
        }
    }

    private static List<Finding> inService(List<ServiceInstance> instances, List<Instance> units)
            throws SocketException {
        Set<String> kept = units.stream().map(Instance::id).collect(Collectors.toSet());
        Set<String> local = NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .map(address -> address.getHostAddress().replaceFirst("%.*", ""))
                .collect(Collectors.toSet());
        return instances.stream()
                .filter(own -> kept.contains(own.key().id()))
                .flatMap(own -> instances.stream()
                        .filter(other -> !kept.contains(other.key().id()) && sharePort(own, other, local))
                        .limit(1)
                        .map(other -> finding(own, other)))
                .toList();
    }

    private static boolean sharePort(ServiceInstance own, ServiceInstance other, Set<String> local) {
        return own.endpoints().stream()
                .anyMatch(first -> other.endpoints().stream()
                        .anyMatch(second -> first.port() == second.port()
                                && (second.host().equals(first.host())
                                        || second.host().equals("localhost")
                                        || local.contains(second.host()))));
    }

    private static Finding finding(ServiceInstance own, ServiceInstance other) {
        return Finding.note(
                SUBJECT,
                "the port of " + own.key() + " on this host is also listed as "
                        + other.key().id() + ", which gets calls while the keeper tries or drains the process",
                "leave the registration to the keeper, in Spring with muster.discovery.register=false");
    }
}
