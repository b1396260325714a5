// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import com.google.common.collect.Iterables;
import dev.muster.core.name.ServiceName;
import dev.muster.v1.FleetService;
import dev.muster.v1.ListFleetServicesRequest;
import dev.muster.v1.ListFleetServicesResponse;
import dev.muster.v1.NameCount;
import java.util.List;
import java.util.function.Predicate;

/** Lists services with their instances and losses. Stateless. */
public final class ServiceList {
    private static final int SHOWN_IDS = 3;

    private ServiceList() {}

    public static ListFleetServicesResponse answer(VisibleFleet view, ListFleetServicesRequest request) {
        String text = ServiceName.lowerCase(request.getContains());
        Predicate<ServiceName> scope = VisibleFleet.scope(request.getNamespace(), request.getService())
                .and(name -> text.isEmpty() || name.toString().contains(text));
        Search search = new Search(request.getSearch());
        List<InstanceGroupStatus<ServiceName>> matching = view.services(scope).stream()
                .filter(service -> !request.getChecked() || service.counts().getChecks() > 0)
                .filter(service -> request.getHost().isEmpty()
                        || service.profiles().anyMatch(profile -> profile.isAt(request.getHost())))
                .filter(search::finds)
                .toList();
        Page<FleetService> page = Page.of(
                InstanceGroupStatus.select(matching, request.getConditionsList()),
                service -> service.place(request.getOrder()),
                request.getPageToken(),
                request.getPageSize(),
                service -> describe(view, service, search.ids(service), request.getStripSecondsList()));
        return ListFleetServicesResponse.newBuilder()
                .setHeader(view.header())
                .setCoverage(view.journal().coverage())
                .addAllServices(page.entries())
                .setNextPageToken(page.nextToken())
                .setTotal(page.total())
                .setMatching(InstanceGroupStatus.conditions(matching))
                .build();
    }

    private static FleetService describe(
            VisibleFleet view,
            InstanceGroupStatus<ServiceName> service,
            List<String> found,
            List<Integer> stripSeconds) {
        List<InstancePlacement> profiles =
                service.items().stream().map(DecodedInstanceCache.Item::profile).toList();
        Page<NameCount> versions = NameCounts.mostFrequent(profiles.stream().map(InstancePlacement::version));
        Page<NameCount> zones = NameCounts.mostFrequent(profiles.stream().map(InstancePlacement::zone));
        long now = view.journal().nowMillis();
        FleetService.Builder described = FleetService.newBuilder()
                .setNamespace(service.name().namespace())
                .setService(service.name().service())
                .setCondition(service.condition())
                .setMinor(service.isMinor())
                .addAllFound(Iterables.limit(found, SHOWN_IDS))
                .setFoundTotal(found.size())
                .setCounts(service.counts())
                .addAllVersions(versions.entries())
                .setVersionsTotal(versions.total())
                .addAllZones(zones.entries())
                .setZonesTotal(zones.total())
                .setMayChange(view.mayChange(service.name()))
                .addAllStrips(stripSeconds.stream()
                        .map(seconds -> StripDrawing.of(view.journal(), service, seconds, now))
                        .toList())
                .setRevision(view.revision(service.name()));
        if (service.maintenance() != null) {
            described.setMaintenance(service.maintenance());
        }
        return described.build();
    }
}
