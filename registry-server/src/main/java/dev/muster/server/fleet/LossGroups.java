// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Streams;
import dev.muster.core.Limits;
import dev.muster.core.name.ServiceName;
import dev.muster.status.HealthRank;
import dev.muster.v1.LossGroup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Groups the losses that still count (those not acknowledged, replaced or covered by maintenance) by their likely cause: by host
 * if the host has lost several instances, and otherwise by service. Stateless.
 */
final class LossGroups {
    private static final String HOST = "host:";

    private LossGroups() {}

    /** Returns the losses of each group, the oldest one first. */
    static Map<String, List<Loss>> of(VisibleFleet view, String namespace) {
        List<Loss> losses = view.losses(VisibleFleet.scope(namespace, ""))
                .filter(view::counts)
                .toList();
        Multiset<String> hosts = HashMultiset.create();
        losses.forEach(loss -> hosts.add(loss.profile().host()));
        return losses.stream().collect(Collectors.groupingBy(loss -> {
            String host = loss.profile().host();
            return !host.isEmpty() && hosts.count(host) > 1
                    ? HOST + host
                    : "service:" + loss.name().service();
        }));
    }

    /** Returns the first page of groups, worst first. {@code services} and {@code hosts} must be those of the namespace. */
    static Page<LossGroup> worst(
            VisibleFleet view, String namespace, List<InstanceGroupStatus<ServiceName>> services, HostTallies hosts) {
        Map<String, List<Loss>> groups = of(view, namespace);
        Map<ServiceName, HealthRank> ofServices = troubles(services, name -> true);
        Map<String, HealthRank> ofHosts = troubles(hosts, host -> groups.containsKey(HOST + host));
        return Page.of(
                groups.entrySet(),
                group -> place(view, group.getKey(), group.getValue()),
                "",
                Limits.DEFAULT_PAGE_SIZE,
                group -> {
                    String name = group.getKey();
                    List<HealthRank> troubles = new ArrayList<>();
                    for (Loss loss : group.getValue()) {
                        troubles.add(requireNonNull(ofServices.get(loss.name().service())));
                    }
                    if (name.startsWith(HOST)) {
                        troubles.add(requireNonNull(ofHosts.get(name.substring(HOST.length()))));
                    }
                    HealthRank worst = Collections.min(troubles, Comparator.comparingLong(HealthRank::rank));
                    return describe(view, name, group.getValue())
                            .setCondition(worst.condition())
                            .setMinor(troubles.stream().allMatch(HealthRank::isMinor))
                            .build();
                });
    }

    /** Returns the health rank of each service or host that has losses and matches {@code isNeeded}. */
    private static <N> Map<N, HealthRank> troubles(Iterable<InstanceGroupStatus<N>> all, Predicate<N> isNeeded) {
        return Streams.stream(all)
                .filter(each -> !each.losses().isEmpty() && isNeeded.test(each.name()))
                .collect(Collectors.toMap(InstanceGroupStatus::name, InstanceGroupStatus::trouble));
    }

    private static SortKey place(VisibleFleet view, String name, List<Loss> losses) {
        long servicesDown = losses.stream()
                .map(loss -> loss.name().service())
                .distinct()
                .filter(view::isDown)
                .count();
        return new SortKey(-(servicesDown << Integer.SIZE) - losses.size(), name);
    }

    private static LossGroup.Builder describe(VisibleFleet view, String name, List<Loss> losses) {
        Loss newest = losses.get(losses.size() - 1);
        List<ServiceName> services =
                losses.stream().map(loss -> loss.name().service()).distinct().toList();
        LossGroup.Builder group = LossGroup.newBuilder()
                .setGroup(name)
                .setLost(losses.size())
                .setServices(services.size())
                .setServicesDown((int) services.stream().filter(view::isDown).count())
                .setFirstLossMillis(losses.get(0).timeMillis())
                .setLastLossMillis(newest.timeMillis())
                .setReason(view.journal().losses().reasonOf(newest))
                .setCause(newest.cause())
                .setPermitted(view.permitted(losses))
                .setMayChange(services.stream().allMatch(view::mayChange));
        String host = newest.profile().host();
        if (losses.stream().allMatch(loss -> loss.profile().host().equals(host))) {
            group.setHost(host);
        }
        if (services.size() == 1) {
            group.setNamespace(services.get(0).namespace())
                    .setService(services.get(0).service());
        }
        return group;
    }
}
