// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.mirror;

import com.google.common.collect.Lists;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.ServiceSummary;
import dev.muster.core.name.ServiceName;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Finds the instances whose lease has expired, but which the expiry budget keeps listed. Views do not show that.
 * Listings count them, and a lookup of one instance shows whether its lease is held. Not thread-safe.
 *
 * <p>To find these instances and new services, a mirror polls the list of services once a second. If polls are slow,
 * the interval grows up to 10 s.
 */
final class HeldInstances {
    private static final int MAX_SEARCHES = 16;
    private static final int LOOKUPS_AT_ONCE = 16;

    /** The ids of the held instances of a service, and the summary in the listing that triggered the search. */
    private record Found(ServiceSummary summary, Set<String> ids) {}

    private final MusterClient client;
    private final Function<ServiceName, Optional<ServiceSnapshot>> lists;
    private final Map<ServiceName, Found> found = new LinkedHashMap<>();
    private final Map<ServiceName, ServiceSummary> due = new LinkedHashMap<>();
    private final Map<ServiceName, CompletableFuture<Found>> searches = new LinkedHashMap<>();

    HeldInstances(MusterClient client, Function<ServiceName, Optional<ServiceSnapshot>> lists) {
        this.client = client;
        this.lists = lists;
    }

    Set<String> of(ServiceName service) {
        Found known = found.get(service);
        return known == null ? Set.of() : known.ids();
    }

    /** Accepts the services of a listing that have held instances, and schedules searches for those that have changed. */
    void listed(Map<ServiceName, ServiceSummary> withHeld, Consumer<ServiceName> changed) {
        List<ServiceName> recovered = found.keySet().stream()
                .filter(name -> !withHeld.containsKey(name))
                .toList();
        found.keySet().retainAll(withHeld.keySet());
        searches.keySet().retainAll(withHeld.keySet());
        due.keySet().retainAll(withHeld.keySet());
        recovered.forEach(changed);
        withHeld.forEach((name, summary) -> {
            Found known = found.get(name);
            if (!searches.containsKey(name)
                    && (known == null || !known.summary().equals(summary))) {
                due.put(name, summary);
            }
        });
    }

    /** Collects finished searches and starts due ones. A failed search changes nothing, and the next listing repeats it. */
    void poll(Consumer<ServiceName> changed) {
        for (var all = searches.entrySet().iterator(); all.hasNext(); ) {
            var search = all.next();
            if (search.getValue().isDone()) {
                if (CallFailures.of(search.getValue()).isEmpty()) {
                    found.put(search.getKey(), search.getValue().join());
                    changed.accept(search.getKey());
                }
                all.remove();
            }
        }
        for (var all = due.entrySet().iterator(); all.hasNext() && searches.size() < MAX_SEARCHES; ) {
            var next = all.next();
            lists.apply(next.getKey()).ifPresent(list -> searches.put(next.getKey(), search(next.getValue(), list)));
            all.remove();
        }
    }

    private CompletableFuture<Found> search(ServiceSummary summary, ServiceSnapshot list) {
        Map<Long, List<ServiceInstance>> byLease = list.all().stream()
                .filter(instance -> instance.listing().lease() != 0 && !InstanceCopier.isCopy(instance))
                .collect(Collectors.groupingBy(instance -> instance.listing().lease()));
        Queue<String> ids = new ConcurrentLinkedQueue<>();
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (var leases : Lists.partition(List.copyOf(byLease.values()), LOOKUPS_AT_ONCE)) {
            done = done.thenCompose(before -> CompletableFuture.allOf(
                    leases.stream().map(ofLease -> addIfHeld(ofLease, ids)).toArray(CompletableFuture<?>[]::new)));
        }
        return done.thenApply(nothing -> new Found(summary, Set.copyOf(ids)));
    }

    private CompletableFuture<Void> addIfHeld(List<ServiceInstance> ofLease, Queue<String> ids) {
        ServiceInstance any = ofLease.get(0);
        LookupQuery query =
                LookupQuery.of(any.service()).namespace(any.namespace()).id(any.id());
        return client.lookupAsync(query.withNotServing()).thenAccept(answer -> {
            if (answer.held() > 0) {
                ofLease.forEach(instance -> ids.add(instance.id()));
            }
        });
    }
}
