// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import com.google.common.base.Splitter;
import com.google.common.net.InetAddresses;
import dev.muster.client.Consistency;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.config.system.SystemNames;
import dev.muster.sync.reconcile.CatalogReader;
import java.net.InetAddress;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the registry knows of the keeper of a host. The keeper's units are recognized by sharing its lease. The keeper also reports the
 * addresses of the units that have a process. All names are {@linkplain RunningMaintenance#comparable normalized for comparison}.
 * Immutable.
 *
 * <p>A host name selects a keeper if it is the name of that keeper, or an address that only this keeper's units use. Finding the units
 * takes one lookup for each service. Without {@code --aliases}, the maintenance command skips that search if there are more than 2,000
 * services, and says so.
 *
 * @param ids the names of the selected keepers; several if the host's names select more than one
 * @param addresses the addresses of units that these keepers report
 * @param shared for each address at which a keeper of another host has units, the name of that keeper
 * @param units the registered units
 * @param isComplete false if the registry has too many services to search them for units
 */
record RegisteredKeeper(
        List<String> ids,
        Set<String> addresses,
        Map<String, String> shared,
        List<ServiceInstance> units,
        boolean isComplete) {

    /** The maximum number of services to search just for a warning. Each takes a lookup, which delays the command. */
    static final int MAX_SERVICES_FOR_A_WARNING = 2_000;

    /** Finds the keeper that has one of these host names, or else the only keeper that reports one of them as an address of its units. */
    static Optional<RegisteredKeeper> find(MusterClient client, Set<String> names, int maxServices) {
        List<ServiceInstance> all = client.lookup(LookupQuery.of(SystemNames.KEEPERS)
                        .namespace(SystemNames.NAMESPACE)
                        .withNotServing())
                .instances();
        List<ServiceInstance> own = select(all, names);
        if (own.isEmpty()) {
            return Optional.empty();
        }
        Set<Long> leases = own.stream().map(each -> each.listing().lease()).collect(Collectors.toSet());
        Map<String, String> shared = new HashMap<>();
        for (ServiceInstance other : all) {
            if (!own.contains(other)) {
                reported(other).forEach(address -> shared.putIfAbsent(address, other.id()));
            }
        }
        boolean isComplete = client.services("", Consistency.LINEARIZABLE)
                        .limit(maxServices + 1L)
                        .count()
                <= maxServices;
        Stream<ServiceInstance> listed = isComplete ? new CatalogReader(client).instances("") : Stream.of();
        List<ServiceInstance> units = listed.filter(each -> each.listing().lease() != 0
                        && leases.contains(each.listing().lease()))
                .toList();
        return Optional.of(new RegisteredKeeper(
                own.stream()
                        .map(each -> RunningMaintenance.comparable(each.id()))
                        .toList(),
                own.stream().flatMap(each -> reported(each).stream()).collect(Collectors.toCollection(TreeSet::new)),
                shared,
                units,
                isComplete));
    }

    private static List<ServiceInstance> select(List<ServiceInstance> keepers, Set<String> names) {
        List<ServiceInstance> named = keepers.stream()
                .filter(each -> names.contains(RunningMaintenance.comparable(each.id())))
                .toList();
        List<String> distinctive = names.stream().filter(name -> !isLocal(name)).toList();
        List<ServiceInstance> reporting = keepers.stream()
                .filter(each -> !Collections.disjoint(reported(each), distinctive))
                .toList();
        return named.isEmpty() && reporting.size() == 1 ? reporting : named;
    }

    private static List<String> reported(ServiceInstance keeper) {
        return Splitter.on(',')
                .omitEmptyStrings()
                .splitToStream(keeper.metadata().getOrDefault(SystemNames.KEEPER_ADDRESSES, ""))
                .map(RunningMaintenance::comparable)
                .toList();
    }

    static List<String> hosts(ServiceInstance instance) {
        return instance.endpoints().stream()
                .map(endpoint -> RunningMaintenance.comparable(endpoint.host()))
                .toList();
    }

    /** Returns whether the name is localhost, a loopback address or the wildcard address, which every host has. */
    static boolean isLocal(String name) {
        if (!InetAddresses.isInetAddress(name)) {
            return name.equals("localhost") || name.endsWith(".localhost");
        }
        InetAddress address = InetAddresses.forString(name);
        return address.isLoopbackAddress() || address.isAnyLocalAddress();
    }

    String name() {
        return "keeper " + String.join(", ", ids);
    }
}
