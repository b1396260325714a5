// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.muster.config.system.SystemNames;
import dev.muster.core.name.ServiceName;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Maps all names and addresses of a machine to one host name, so that the machine is listed once. It chooses the address at which
 * most of the machine's services are registered, because a request for the instances of a host takes an address. Immutable.
 */
final class HostGrouping {
    /** Leaves each name and address as a host of its own. */
    static final HostGrouping NONE = new HostGrouping(false);

    /** The placeholder host in the endpoints of Muster's own programs that listen on no port, such as backup processes. */
    private static final String PLACEHOLDER = "localhost";

    private final boolean hidesPlaceholder;
    private final Map<String, String> hostByAlias = new HashMap<>();
    private final Map<String, String> machineByHost = new HashMap<>();

    private HostGrouping(boolean hidesPlaceholder) {
        this.hidesPlaceholder = hidesPlaceholder;
    }

    static HostGrouping byMachine(VisibleFleet view, List<InstanceGroupStatus<ServiceName>> services) {
        KeeperHostIndex machines = view.machines();
        Multiset<String> uses = HashMultiset.create();
        if (!machines.all().isEmpty()) {
            services.stream()
                    .filter(service -> !isOwn(service.name()))
                    .flatMap(InstanceGroupStatus::profiles)
                    .flatMap(profile -> profile.hosts().stream())
                    .filter(host -> machines.at(host).isPresent())
                    .forEach(uses::add);
        }
        HostGrouping grouping = new HostGrouping(true);
        for (Machine machine : machines.all()) {
            List<String> aliases = machine.aliases().stream()
                    .filter(alias -> machines.at(alias)
                            .filter(found -> found.name().equals(machine.name()))
                            .isPresent())
                    .toList();
            String host = aliases.stream()
                    .filter(uses::contains)
                    .max(Comparator.comparingInt(uses::count))
                    .orElse(machine.name());
            aliases.forEach(alias -> grouping.hostByAlias.put(alias, host));
            grouping.machineByHost.put(host, machine.name());
        }
        return grouping;
    }

    /** Returns the distinct hosts under which an instance or a lost instance with this placement is listed. */
    List<String> hostsOf(ServiceName service, InstancePlacement placement) {
        return !hidesPlaceholder
                ? placement.hosts()
                : placement.hosts().stream()
                        .filter(host -> !(isOwn(service) && host.equals(PLACEHOLDER)))
                        .map(this::nameOf)
                        .distinct()
                        .toList();
    }

    /** Returns the host to which a name or an address in canonical form belongs. */
    String nameOf(String alias) {
        return hostByAlias.getOrDefault(alias, alias);
    }

    /** Returns the name of the keeper of a host; empty if it has none. */
    String machineOf(String host) {
        return machineByHost.getOrDefault(host, "");
    }

    private static boolean isOwn(ServiceName service) {
        return service.namespace().equals(SystemNames.NAMESPACE);
    }
}
