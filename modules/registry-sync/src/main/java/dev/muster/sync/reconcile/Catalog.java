// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.reconcile;

import com.google.common.collect.Lists;
import dev.muster.client.Consistency;
import dev.muster.client.LookupQuery;
import dev.muster.client.LookupResult;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.core.name.ServiceName;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reads the instances of many services, whatever their status is. Each read is linearizable, the whole is not atomic. Thread-safe. */
public final class Catalog {
    private static final int MAX_LOOKUPS_IN_FLIGHT = 8;

    private final MusterClient client;

    public Catalog(MusterClient client) {
        this.client = client;
    }

    /**
     * Returns the instances that pass the filter, without those of {@link Reserved} namespaces.
     *
     * @param namespace empty for all
     * @throws MusterException if any read fails
     */
    public List<ServiceInstance> instances(String namespace, Predicate<ServiceInstance> filter) {
        return ofServices(services(namespace), filter);
    }

    Stream<ServiceName> services(String namespace) {
        return client.services(namespace, Consistency.LINEARIZABLE)
                .filter(service -> !Reserved.isNamespace(service.namespace()))
                .map(service -> new ServiceName(service.namespace(), service.service()));
    }

    List<ServiceInstance> ofServices(Stream<ServiceName> services, Predicate<ServiceInstance> filter) {
        return lookUp(
                services.distinct()
                        .map(name -> LookupQuery.of(name.service()).namespace(name.namespace()))
                        .toList(),
                filter);
    }

    /** Whether all of these instances are still listed as they were read. */
    boolean isCurrent(List<ServiceInstance> read) {
        List<LookupQuery> queries = read.stream()
                .map(each -> LookupQuery.of(each.service())
                        .namespace(each.namespace())
                        .id(each.id()))
                .toList();
        return lookUp(queries, any -> true).equals(read);
    }

    private List<ServiceInstance> lookUp(List<LookupQuery> queries, Predicate<ServiceInstance> filter) {
        List<ServiceInstance> instances = new ArrayList<>();
        for (List<LookupQuery> group : Lists.partition(queries, MAX_LOOKUPS_IN_FLIGHT)) {
            List<CompletableFuture<LookupResult>> answers = group.stream()
                    .map(query -> client.lookupAsync(query.withNotServing()))
                    .toList();
            answers.forEach(
                    answer -> join(answer).instances().stream().filter(filter).forEach(instances::add));
        }
        return instances;
    }

    private static LookupResult join(CompletableFuture<LookupResult> answer) {
        try {
            return answer.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof MusterException failure ? failure : e;
        }
    }
}
