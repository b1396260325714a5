// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import dev.muster.config.system.SystemNames;
import dev.muster.config.system.UnitNames;
import dev.muster.config.system.UnitReport;
import dev.muster.core.RegistryState;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.name.HostNames;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.v1.Instance;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The hosts with a keeper that a caller may see. They follow from the registered keepers, the lost ones, and the reports about
 * units. Valid only as long as its {@link VisibleFleet}.
 */
final class KeeperHostIndex {
    static final ServiceName KEEPERS = ServiceName.of(SystemNames.NAMESPACE, SystemNames.KEEPERS);

    private static final int MAX_ALIASES = 64;

    private final VisibleFleet view;
    private final RegistryState state;
    private final Map<String, Machine> byName = new TreeMap<>();

    /** The machine of each name and address. An address that several machines have, such as loopback, has none. */
    private final Map<String, Optional<Machine>> byAlias = new HashMap<>();

    KeeperHostIndex(VisibleFleet view, RegistryState state) {
        this.view = view;
        this.state = state;
        if (!view.mayRead(KEEPERS)) {
            return;
        }
        Map<String, DecodedInstanceCache.Item> keepers = new HashMap<>();
        view.items(KEEPERS).forEach(item -> keepers.put(item.instance().id(), item));
        Map<String, Loss> lost = new HashMap<>();
        view.losses(KEEPERS::equals)
                .filter(Loss::isOpen)
                .forEach(loss -> lost.put(loss.name().id(), loss));
        Set<String> names = new HashSet<>(keepers.keySet());
        names.addAll(lost.keySet());
        for (ServiceEntry service : state.catalog().services()) {
            if (service.size() > 0) {
                UnitNames.hostOf(service.namespace(), service.service()).ifPresent(names::add);
            }
        }
        for (String name : names) {
            if (view.mayRead(unitsOf(name))) {
                add(describe(name, keepers.get(name), lost.get(name)));
            }
        }
    }

    /**
     * Whether this is a system service in which a keeper publishes the reports about its units. Such a service is not listed in
     * the fleet.
     */
    static boolean isReports(ServiceName service) {
        return UnitNames.hostOf(service.namespace(), service.service()).isPresent();
    }

    private static ServiceName unitsOf(String host) {
        return new ServiceName(SystemNames.NAMESPACE, UnitNames.service(host));
    }

    /** All machines, by name. */
    Collection<Machine> all() {
        return byName.values();
    }

    /**
     * Returns the machine with this name or address; empty if there is none, or several. A fully qualified name such as
     * {@code web1.example.com} also finds the machine {@code web1}.
     */
    Optional<Machine> at(String host) {
        String canonical = HostNames.canonical(host);
        return byAlias.getOrDefault(
                canonical,
                Optional.ofNullable(byName.get(canonical.split("\\.", 2)[0]))
                        .filter(machine -> !Character.isDigit(canonical.charAt(0))));
    }

    private void add(Machine machine) {
        byName.put(machine.name(), machine);
        machine.aliases()
                .forEach(alias -> byAlias.merge(alias, Optional.of(machine), (one, other) -> Optional.empty()));
    }

    private Machine describe(String name, DecodedInstanceCache.@Nullable Item keeper, @Nullable Loss loss) {
        Set<String> aliases = new TreeSet<>(Set.of(HostNames.canonical(name)));
        List<Machine.Unit> units = new ArrayList<>();
        ServiceEntry reports = state.catalog().service(unitsOf(name));
        long lastReport = 0;
        for (InstanceRecord record : reports == null ? List.<InstanceRecord>of() : reports.unordered()) {
            Map<String, String> metadata = record.toInstance().getMetadataMap();
            UnitReport report = UnitReport.of(metadata);
            if (units.isEmpty()) {
                addAll(aliases, metadata.getOrDefault(UnitNames.ALIASES, ""));
            }
            units.add(new Machine.Unit(record.id(), report));
            lastReport = Math.max(lastReport, report.sinceMillis());
        }
        Machine.Keeper status = Machine.Keeper.LOST;
        long since;
        if (keeper == null) {
            since = loss == null ? departure(name, lastReport) : loss.timeMillis();
        } else {
            Instance instance = keeper.instance().toInstance();
            addAll(aliases, instance.getMetadataOrDefault(SystemNames.KEEPER_ADDRESSES, ""));
            long held = view.heldSince(keeper);
            since = held == 0 ? instance.getRegisteredAtMillis() : held;
            status = held == 0 ? publication(instance) : status;
        }
        boolean inMaintenance =
                aliases.stream().anyMatch(alias -> state.maintenance().ofHost(alias) != null);
        return new Machine(name, status, since, aliases, inMaintenance, units);
    }

    /**
     * Returns the time at which an unregistered keeper left, for a keeper that has no open loss. Falls back to the time of its
     * last report if the history does not reach back that far.
     */
    private long departure(String name, long lastReport) {
        Transition last = view.journal().timeline().last(new InstanceName(KEEPERS, name));
        return last == null ? lastReport : last.timeMillis();
    }

    private static Machine.Keeper publication(Instance keeper) {
        return switch (keeper.getMetadataOrDefault(UnitNames.KEEPER_UNITS, "")) {
            case "" -> Machine.Keeper.OLDER;
            case UnitNames.PUBLISHED -> Machine.Keeper.PUBLISHES;
            default -> Machine.Keeper.REFUSED;
        };
    }

    private static void addAll(Set<String> aliases, String list) {
        Stream.of(list.split(",", -1))
                .filter(host -> !host.isEmpty())
                .limit(MAX_ALIASES)
                .map(HostNames::canonical)
                .forEach(aliases::add);
    }
}
