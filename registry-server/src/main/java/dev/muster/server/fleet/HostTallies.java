// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import dev.muster.core.name.ServiceName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Groups the instances and losses of some services by host, ordered by host name. A fleet of pods has as many hosts as instances,
 * so the tallies are created lazily. Valid only as long as its {@link VisibleFleet}.
 */
final class HostTallies implements Iterable<InstanceGroupStatus<String>> {
    /** An instance or a loss at a host, or neither for a host that is only in maintenance. */
    private record Placement(
            String host,
            DecodedInstanceCache.@Nullable Item item,
            @Nullable Loss loss) {}

    private final VisibleFleet view;
    private final Set<ServiceName> minorServices;

    /** Sorted by host. */
    private final List<Placement> placements = new ArrayList<>();

    /** Collects the hosts of the services. If the namespace is empty, also includes hosts in maintenance that have no instance. */
    HostTallies(VisibleFleet view, List<InstanceGroupStatus<ServiceName>> services, String namespace) {
        this(view, services, namespace, HostGrouping.NONE);
    }

    /** Collects the hosts, and joins those that the grouping gives the same name. */
    HostTallies(
            VisibleFleet view,
            List<InstanceGroupStatus<ServiceName>> services,
            String namespace,
            HostGrouping grouping) {
        this.view = view;
        this.minorServices = services.stream()
                .filter(InstanceGroupStatus::isMinor)
                .map(InstanceGroupStatus::name)
                .collect(Collectors.toSet());
        for (InstanceGroupStatus<ServiceName> service : services) {
            for (DecodedInstanceCache.Item item : service.items()) {
                grouping.hostsOf(service.name(), item.profile())
                        .forEach(host -> placements.add(new Placement(host, item, null)));
            }
            for (Loss loss : service.losses()) {
                grouping.hostsOf(service.name(), loss.profile())
                        .forEach(host -> placements.add(new Placement(host, null, loss)));
            }
        }
        if (namespace.isEmpty()) {
            view.hostsInMaintenance().forEach(host -> placements.add(new Placement(grouping.nameOf(host), null, null)));
        }
        placements.sort(Comparator.comparing(Placement::host));
    }

    @Override
    public Iterator<InstanceGroupStatus<String>> iterator() {
        return new Iterator<>() {
            private int at;

            @Override
            public boolean hasNext() {
                return at < placements.size();
            }

            @Override
            public InstanceGroupStatus<String> next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                int from = at;
                String host = placements.get(from).host();
                while (hasNext() && placements.get(at).host().equals(host)) {
                    at++;
                }
                return tally(host, placements.subList(from, at));
            }
        };
    }

    private InstanceGroupStatus<String> tally(String host, List<Placement> atHost) {
        List<DecodedInstanceCache.Item> items = new ArrayList<>(atHost.size());
        List<Loss> losses = new ArrayList<>(0);
        for (Placement each : atHost) {
            if (each.item() != null) {
                items.add(each.item());
            } else if (each.loss() != null) {
                losses.add(each.loss());
            }
        }
        return view.tally(host, items, losses).among(minorServices);
    }
}
