// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import dev.muster.client.Consistency;
import dev.muster.client.LookupQuery;
import dev.muster.client.MaintenanceAdmin.Entry;
import dev.muster.client.MaintenanceScope;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;

/** Reads maintenance that a command mentions beside its result. Stateless. */
public final class RunningMaintenance {
    private RunningMaintenance() {}

    /** Returns that of hosts and of a namespace, or of all if that is empty. Works without a majority; empty if it cannot be read. */
    public static List<Entry> read(MusterClient client, String namespace) {
        try {
            return client.maintenance().list(Consistency.LOCAL).stream()
                    .filter(entry -> namespace.isEmpty()
                            || List.of("", namespace)
                                    .contains(entry.maintenance().scope().namespace()))
                    .toList();
        } catch (MusterException e) {
            return List.of();
        }
    }

    /** Returns how many instances of a scope any maintenance covers. */
    static long covered(MusterClient client, MaintenanceScope scope) {
        if (client.maintenance().list().isEmpty()) {
            return 0;
        }
        if (scope.host().isEmpty()) {
            LookupQuery query = LookupQuery.of(scope.service()).id(scope.id()).withNotServing();
            return client.lookup(query).instances().stream()
                    .filter(instance -> instance.listing().inMaintenance())
                    .count();
        }
        return client.fleet().hosts("", Consistency.LINEARIZABLE).entries().stream()
                .filter(host -> comparable(host.host()).equals(comparable(scope.host())))
                .mapToLong(host -> host.health().inMaintenance())
                .sum();
    }

    /** An IPv6 address has several forms. In brackets, nothing is resolved. */
    static String comparable(String host) {
        try {
            return host.contains(":")
                    ? InetAddress.getByName("[" + host + "]").getHostAddress()
                    : host.toLowerCase(Locale.ROOT);
        } catch (UnknownHostException e) {
            return host;
        }
    }
}
