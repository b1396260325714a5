// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import com.google.common.collect.Iterables;
import dev.muster.core.name.HostNames;
import dev.muster.core.name.ServiceName;
import dev.muster.v1.FleetHost;
import dev.muster.v1.ListHostsRequest;
import dev.muster.v1.ListHostsResponse;
import dev.muster.v1.NameCount;
import java.util.List;
import java.util.Set;

/** Lists hosts with their instances and losses. Stateless. */
public final class HostList {
    private HostList() {}

    public static ListHostsResponse answer(VisibleFleet view, ListHostsRequest request) {
        String text = ServiceName.lowerCase(request.getContains());
        List<InstanceGroupStatus<ServiceName>> services = view.services(VisibleFleet.scope(request.getNamespace(), ""));
        HostGrouping grouping = request.getByMachine() ? HostGrouping.byMachine(view, services) : HostGrouping.NONE;
        String named = grouping.nameOf(HostNames.canonical(request.getHost()));
        Iterable<InstanceGroupStatus<String>> matching = Iterables.filter(
                new HostTallies(view, services, request.getNamespace(), grouping),
                host -> (host.name().contains(text)
                                || grouping.machineOf(host.name()).contains(text))
                        && (named.isEmpty() || HostNames.same(named, host.name())));
        Page<FleetHost> page = Page.of(
                InstanceGroupStatus.select(matching, request.getConditionsList()),
                host -> host.place(request.getOrder()),
                request.getPageToken(),
                request.getPageSize(),
                host -> describe(view, host, grouping.machineOf(host.name())));
        return ListHostsResponse.newBuilder()
                .setHeader(view.header())
                .setCoverage(view.journal().coverage())
                .addAllHosts(page.entries())
                .setNextPageToken(page.nextToken())
                .setTotal(page.total())
                .setMatching(InstanceGroupStatus.conditions(matching))
                .build();
    }

    private static FleetHost describe(VisibleFleet view, InstanceGroupStatus<String> host, String machine) {
        Set<ServiceName> services = host.services();
        Page<NameCount> zones = NameCounts.mostFrequent(host.profiles().map(InstancePlacement::zone));
        FleetHost.Builder described = FleetHost.newBuilder()
                .setHost(host.name())
                .setMachine(machine)
                .setCondition(host.condition())
                .setMinor(host.isMinor())
                .setCounts(host.counts())
                .setServices(services.size())
                .setServicesDown((int) services.stream().filter(view::isDown).count())
                .addAllZones(zones.entries())
                .setZonesTotal(zones.total());
        if (host.maintenance() != null) {
            described.setMaintenance(host.maintenance());
        }
        return described.build();
    }
}
