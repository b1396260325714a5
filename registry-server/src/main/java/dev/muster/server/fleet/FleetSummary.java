// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import dev.muster.core.name.ServiceName;
import dev.muster.v1.LossGroup;
import dev.muster.v1.NameCount;
import dev.muster.v1.SummarizeFleetRequest;
import dev.muster.v1.SummarizeFleetResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Computes the totals of the fleet. Stateless. */
public final class FleetSummary {
    private FleetSummary() {}

    public static SummarizeFleetResponse answer(VisibleFleet view, SummarizeFleetRequest request) {
        List<InstanceGroupStatus<ServiceName>> all = view.services(name -> true);
        Predicate<ServiceName> scope = VisibleFleet.scope(request.getNamespace(), "");
        List<InstanceGroupStatus<ServiceName>> services =
                all.stream().filter(service -> scope.test(service.name())).toList();
        List<DecodedInstanceCache.Item> items = new ArrayList<>();
        List<Loss> losses = new ArrayList<>();
        for (InstanceGroupStatus<ServiceName> service : services) {
            items.addAll(service.items());
            losses.addAll(service.losses());
        }
        Page<NameCount> namespaces =
                NameCounts.byName(all.stream().map(service -> service.name().namespace()));
        HostTallies hosts = new HostTallies(view, services, request.getNamespace());
        Page<LossGroup> groups = LossGroups.worst(view, request.getNamespace(), services, hosts);
        return SummarizeFleetResponse.newBuilder()
                .setHeader(view.header())
                .setCoverage(view.journal().coverage())
                .setServices(InstanceGroupStatus.conditions(services))
                .setHosts(InstanceGroupStatus.conditions(
                        request.getByMachine()
                                ? new HostTallies(
                                        view, services, request.getNamespace(), HostGrouping.byMachine(view, services))
                                : hosts))
                .setCounts(InstanceGroupStatus.count(view, items, losses))
                .addAllNamespaces(namespaces.entries())
                .setNamespacesTotal(namespaces.total())
                .addAllGroups(groups.entries())
                .setGroupsTotal(groups.total())
                .setMayOperate(view.mayOperate())
                .build();
    }
}
