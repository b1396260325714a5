// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import com.google.common.net.InetAddresses;
import dev.muster.client.MaintenanceScope;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which addresses of a keeper's units are added to the maintenance of the keeper's host, and describes the units that stay in
 * service. A wrong address would drain another host, so a doubtful address is only reported, not added. Not thread-safe.
 *
 * <p>These addresses are doubtful: loopback, the wildcard address and {@code localhost}, because every host has them; that of a unit
 * without a process, because its program may run on another host; one that another keeper uses too, because the units of both keepers
 * would drain; and one in the running maintenance of another host, because ending the maintenance of one host would end both.
 *
 * <p>Ending the maintenance of a host ends it for all addresses with which it was started, even if the units have changed since.
 */
final class UnitCoverage {
    private static final int MAX_NAMED = 10;

    private final RegisteredKeeper keeper;

    /** For each host name that is in maintenance, the names whose maintenance ends together with it. */
    private final Map<String, List<String>> running;

    /** The host names that the user has given, plus their aliases in running maintenance. */
    private final Set<String> covered;

    private final List<String> additions = new ArrayList<>();

    private UnitCoverage(RegisteredKeeper keeper, Set<String> names, Map<String, List<String>> running) {
        this.keeper = keeper;
        this.running = running;
        covered = new HashSet<>(names);
        names.forEach(name -> covered.addAll(running.getOrDefault(name, List.of())));
        Set<String> all = new HashSet<>(covered);
        for (String address : keeper.addresses()) {
            Set<String> next = new HashSet<>(all);
            next.add(address);
            next.addAll(running.getOrDefault(address, List.of()));
            if (!names.contains(address) && doubt(address).isEmpty() && next.size() <= HostAliases.MAX_ALIASES + 1) {
                additions.add(address);
                all = next;
            }
        }
    }

    /** Finds the keeper of the host with these names, and determines the coverage of its units. Empty if the host has no keeper. */
    static Optional<UnitCoverage> find(MusterClient client, List<String> hostNames, int maxServices) {
        Set<String> names = Set.copyOf(comparable(hostNames));
        return RegisteredKeeper.find(client, names, maxServices)
                .map(keeper -> new UnitCoverage(
                        keeper,
                        names,
                        client.maintenance().aliases().entrySet().stream()
                                .collect(Collectors.toMap(
                                        entry -> RunningMaintenance.comparable(entry.getKey()),
                                        entry -> comparable(entry.getValue()),
                                        (first, second) -> first))));
    }

    private static List<String> comparable(List<String> names) {
        return names.stream().map(RunningMaintenance::comparable).toList();
    }

    /** Returns the addresses that {@code --aliases} adds. */
    List<String> additions() {
        return additions.stream().map(UnitCoverage::shown).toList();
    }

    /**
     * Returns a warning for each unit that the host's maintenance would not cover, with the command that covers it.
     * {@code withAdditions} says whether the addresses that {@code --aliases} adds count as covered.
     */
    List<String> missed(boolean withAdditions) {
        List<String> warnings = new ArrayList<>();
        for (ServiceInstance unit : keeper.units()) {
            List<String> hosts = RegisteredKeeper.hosts(unit);
            boolean isAdded = !Collections.disjoint(hosts, additions);
            boolean hasOwnMaintenance = unit.listing().inMaintenance() && Collections.disjoint(hosts, running.keySet());
            if (Collections.disjoint(hosts, covered) && !(isAdded && withAdditions) && !hasOwnMaintenance) {
                String address = hosts.get(0);
                String remedy = isAdded
                        ? "; cover it with --aliases"
                        : ", and --aliases leaves out " + shown(address) + ", because "
                                + doubt(address)
                                        .orElse("a host has at most " + (HostAliases.MAX_ALIASES + 1) + " names")
                                + "; cover it with " + command("start", unit);
                String state = unit.listing().inMaintenance()
                        ? " is covered only until other maintenance ends"
                        : " stays in service";
                warnings.add("unit " + unit.key() + " of " + keeper.name() + state + remedy);
            }
        }
        List<String> shown = shortened(warnings);
        if (!keeper.isComplete()) {
            shown.add("it is not known whether units of " + keeper.name()
                    + " stay in service, because the registry has more than "
                    + RegisteredKeeper.MAX_SERVICES_FOR_A_WARNING
                    + " services; --aliases searches all");
        }
        return shown;
    }

    /**
     * Returns a message for each unit that is in maintenance as a single instance, which the warnings of {@link #missed} may have
     * advised.
     */
    List<String> stillCovered(Set<MaintenanceScope> scopes) {
        if (!keeper.isComplete()) {
            return List.of(
                    "units of " + keeper.name() + " may have maintenance of their own; see 'muster maintenance ls'");
        }
        return shortened(keeper.units().stream()
                .filter(unit -> scopes.contains(MaintenanceScope.instance(unit.key())))
                .map(unit -> "unit " + unit.key() + " of " + keeper.name() + " has maintenance of its own; end it with "
                        + command("end", unit))
                .toList());
    }

    /** Returns why the address may not be that of this host alone. */
    private Optional<String> doubt(String address) {
        if (RegisteredKeeper.isLocal(address)) {
            return Optional.of("each host has this address");
        }
        if (keeper.shared().containsKey(address)) {
            return Optional.of("keeper " + keeper.shared().get(address) + " uses it, too");
        }
        if (!keeper.addresses().contains(address)) {
            return Optional.of("the keeper reports no unit with a process there");
        }
        // An address in the maintenance of another host would link the two: ending either maintenance would end both.
        return running.getOrDefault(address, List.of()).stream()
                .filter(other -> !covered.contains(other)
                        && !keeper.addresses().contains(other)
                        && !keeper.ids().contains(other))
                .findFirst()
                .map(other -> "it is part of the maintenance of host " + shown(other));
    }

    private static String command(String verb, ServiceInstance unit) {
        return "'muster maintenance " + verb + " --namespace " + unit.namespace() + " --instance " + unit.service()
                + "/" + unit.id() + "'";
    }

    private static String shown(String name) {
        return InetAddresses.isInetAddress(name) ? InetAddresses.toAddrString(InetAddresses.forString(name)) : name;
    }

    private static List<String> shortened(List<String> lines) {
        List<String> first = new ArrayList<>(lines.subList(0, Math.min(lines.size(), MAX_NAMED)));
        if (lines.size() > MAX_NAMED) {
            first.add(
                    "likewise " + (lines.size() - MAX_NAMED) + " more units; 'muster keeper ps' on the host lists all");
        }
        return first;
    }
}
