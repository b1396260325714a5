// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.reconcile;

import com.google.common.collect.Lists;
import dev.muster.client.Consistency;
import dev.muster.client.InstanceStatus;
import dev.muster.client.LookupQuery;
import dev.muster.client.LookupResult;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.config.site.MirrorNames;
import dev.muster.core.name.ServiceName;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/**
 * Reads the instances of many services, whatever their status is. The services are read separately, so the result is not an atomic
 * snapshot. Thread-safe.
 *
 * <p>An instance in maintenance is returned with the status that it would have without the maintenance, not with {@code DRAINING}.
 * Otherwise a caller could write {@code DRAINING} back, which would drain the instance for good if the maintenance ended between read and
 * write.
 */
public final class CatalogReader {
    private static final int MAX_LOOKUPS_IN_FLIGHT = 8;

    private final MusterClient client;
    private final Consistency consistency;

    /** Creates a reader whose reads are linearizable. */
    public CatalogReader(MusterClient client) {
        this(client, Consistency.LINEARIZABLE);
    }

    public CatalogReader(MusterClient client, Consistency consistency) {
        this.client = client;
        this.consistency = consistency;
    }

    /**
     * Returns all instances, without those of {@link ReservedNameRules} namespaces. The stream reads a few services at a time while it is consumed.
     *
     * @param namespace empty for all
     * @throws MusterException if any read fails; so does the stream
     */
    public Stream<ServiceInstance> instances(String namespace) {
        return ofServices(services(namespace));
    }

    /** Returns the services outside of {@link ReservedNameRules} namespaces. {@code namespace} is empty for all namespaces. */
    public Stream<ServiceName> services(String namespace) {
        return client.services(namespace, consistency)
                .filter(service -> !ReservedNameRules.isNamespace(service.namespace()))
                .map(service -> new ServiceName(service.namespace(), service.service()));
    }

    /** Like {@link #instances}, for these services. */
    public Stream<ServiceInstance> ofServices(Stream<ServiceName> services) {
        return lookUp(services.distinct()
                .map(name -> LookupQuery.of(name.service()).namespace(name.namespace()))
                .toList());
    }

    /** Whether all of these instances are still listed as they were read. */
    boolean isCurrent(List<ServiceInstance> read) {
        List<LookupQuery> queries = read.stream()
                .map(each -> LookupQuery.of(each.service())
                        .namespace(each.namespace())
                        .id(each.id()))
                .toList();
        return lookUp(queries).toList().equals(read);
    }

    /**
     * Whether the service has a local instance (not a copy from another site) that takes calls and has a live lease. A held lease is not
     * live: it has expired, and only the expiry budget keeps it. A lookup only counts the held instances, so this method may have to look
     * up each instance separately.
     */
    boolean hasLiveLease(ServiceName name) {
        LookupQuery query =
                LookupQuery.of(name.service()).namespace(name.namespace()).consistency(consistency);
        LookupResult all = client.lookup(query);
        List<ServiceInstance> leased = all.instances().stream()
                .filter(each -> each.takesCalls()
                        && each.listing().lease() != 0
                        && MirrorNames.origin(each.metadata()).isEmpty())
                .toList();
        return leased.size() > all.held()
                || leased.stream()
                        .map(each -> client.lookup(query.id(each.id())))
                        .anyMatch(one -> one.instances().size() > one.held());
    }

    private Stream<ServiceInstance> lookUp(List<LookupQuery> queries) {
        return Lists.partition(queries, MAX_LOOKUPS_IN_FLIGHT).stream().flatMap(group -> {
            List<CompletableFuture<LookupResult>> answers = group.stream()
                    .map(query -> client.lookupAsync(query.withNotServing().consistency(consistency)))
                    .toList();
            return answers.stream()
                    .flatMap(answer -> join(answer).instances().stream())
                    .map(CatalogReader::withoutMaintenance);
        });
    }

    private static ServiceInstance withoutMaintenance(ServiceInstance listed) {
        InstanceStatus hidden = listed.listing().statusWithoutMaintenance();
        return hidden == null ? listed : listed.status(hidden);
    }

    private static LookupResult join(CompletableFuture<LookupResult> answer) {
        try {
            return answer.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof MusterException failure ? failure : e;
        }
    }
}
