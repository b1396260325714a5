// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import dev.muster.core.name.HostNames;
import dev.muster.core.name.ServiceName;
import dev.muster.v1.FleetHost;
import dev.muster.v1.ListHostsRequest;
import dev.muster.v1.ListHostsResponse;
import dev.muster.v1.NameCount;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Lists hosts with their instances and losses. Stateless. */
public final class HostList {
    private HostList() {}

    public static ListHostsResponse answer(VisibleFleet view, ListHostsRequest request) {
        String text = ServiceName.lowerCase(request.getContains());
        List<Tally<String>> matching =
                hosts(view, view.services(VisibleFleet.scope(request.getNamespace(), "")), request.getNamespace())
                        .stream()
                        .filter(host -> host.name().contains(text))
                        .filter(host -> request.getHost().isEmpty() || HostNames.same(request.getHost(), host.name()))
                        .toList();
        Page<FleetHost> page = Page.of(
                Tally.select(matching, request.getConditionsList()),
                host -> host.place(request.getOrder()),
                request.getPageToken(),
                request.getPageSize(),
                host -> describe(view, host));
        return ListHostsResponse.newBuilder()
                .setHeader(view.header())
                .setCoverage(view.journal().coverage())
                .addAllHosts(page.entries())
                .setNextPageToken(page.nextToken())
                .setTotal(page.total())
                .setMatching(Tally.conditions(matching))
                .build();
    }

    /** Returns the hosts of the services of a namespace. Without a namespace, it adds those in maintenance that have no instance. */
    static List<Tally<String>> hosts(VisibleFleet view, List<Tally<ServiceName>> services, String namespace) {
        ListMultimap<String, Inventory.Item> items = ArrayListMultimap.create();
        ListMultimap<String, Loss> losses = ArrayListMultimap.create();
        for (Tally<ServiceName> service : services) {
            service.items().forEach(item -> item.profile().hosts().forEach(host -> items.put(host, item)));
            service.losses().forEach(loss -> loss.profile().hosts().forEach(host -> losses.put(host, loss)));
        }
        Set<String> hosts = new HashSet<>(items.keySet());
        hosts.addAll(losses.keySet());
        if (namespace.isEmpty()) {
            view.hostsInMaintenance().forEach(hosts::add);
        }
        Set<ServiceName> minor =
                services.stream().filter(Tally::isMinor).map(Tally::name).collect(Collectors.toSet());
        return hosts.stream()
                .map(host -> view.tally(host, items.get(host), losses.get(host)).among(minor))
                .toList();
    }

    private static FleetHost describe(VisibleFleet view, Tally<String> host) {
        Set<ServiceName> services = host.services();
        Page<NameCount> zones = NameCounts.mostFrequent(host.profiles().map(Profile::zone));
        FleetHost.Builder described = FleetHost.newBuilder()
                .setHost(host.name())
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
