// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.kubernetes;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.muster.client.ServiceInstance;
import dev.muster.config.ValueParsers;
import dev.muster.core.name.ServiceName;
import dev.muster.sync.reconcile.CatalogReader;
import dev.muster.sync.sites.CopiedService;
import dev.muster.sync.sites.KubernetesSettings;
import dev.muster.sync.sites.MirrorSettings;
import dev.muster.sync.sites.Site;
import dev.muster.sync.sites.SiteFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Performs once each call that a mirror makes to a Kubernetes site, for a dry run. Not thread-safe. */
public final class KubernetesDryRun {
    private final Site site;
    private final KubernetesSettings settings;
    private final KubernetesApi api;
    private final Duration timeout;
    private final Consumer<String> warnings;
    private final Map<ServiceName, List<ServiceInstance>> withRule = new TreeMap<>();

    /**
     * Creates a dry run. The timeout applies to all calls except the full list, which has the same timeout as in a
     * mirror.
     */
    public KubernetesDryRun(Site site, KubernetesApi api, Duration timeout, Consumer<String> warnings) {
        this.site = site;
        this.settings = site.kubernetes().orElseThrow();
        this.api = api;
        this.timeout = timeout;
        this.warnings = warnings;
    }

    /**
     * Returns the Services with pods to copy, from the namespaces that have not failed. Their slices stay charged to
     * the budget. Blocks.
     */
    public List<CopiedService> run(MirrorSettings sites, SliceBudget budget, Consumer<SiteFailure> failures) {
        List<ServiceName> found = new ArrayList<>();
        for (String namespace : SitePodFollower.namespaces(site)) {
            SliceTable table = new SliceTable(site::selects, budget);
            try {
                read(namespace, table);
            } catch (KubernetesException e) {
                table.close();
                failures.accept(e.failure());
            }
            table.takeChanges().forEach((service, slices) -> {
                ServicePods pods = ServicePods.of(service, slices, settings.family());
                pods.omission().ifPresent(warnings);
                if (!pods.instances().isEmpty()) {
                    found.add(service);
                    sites.ruleOf(service).ifPresent(rule -> withRule.put(service, pods.instances()));
                }
            });
        }
        return CopiedService.selectNamed(sites, site, found.stream());
    }

    /** After {@link #run}, compares the pods with the local services that they would join. Blocks, and throws if a read fails. */
    public List<String> portMismatches(CatalogReader local) {
        return withRule.entrySet().stream()
                .map(pods -> SitePodFollower.portMismatch(
                        pods.getKey(),
                        pods.getValue(),
                        local.ofServices(Stream.of(pods.getKey())).toList()))
                .flatMap(Optional::stream)
                .toList();
    }

    private void read(String namespace, SliceTable table) {
        boolean hasSlices = finish(api.probe(namespace), timeout);
        AtomicBoolean hasLabelled = new AtomicBoolean();
        String version = finish(
                api.list(namespace, slice -> {
                    hasLabelled.set(true);
                    table.put(slice);
                }),
                Duration.ofMillis(NamespaceFollower.LIST_TIMEOUT_MILLIS));
        tryWatch(namespace, version);
        String place = NamespaceFollower.describe(namespace);
        if (!hasSlices) {
            warnings.accept(place + " has no EndpointSlices, or does not exist; check 'services'");
        } else if (!hasLabelled.get()) {
            warnings.accept(place + " has no Service with the labels " + settings.labels()
                    + "; the labels of pods do not count");
        }
    }

    private void tryWatch(String namespace, String version) {
        CompletableFuture<Boolean> accepted = new CompletableFuture<>();
        CompletableFuture<String> watch = api.watch(namespace, version, () -> accepted.complete(true), slice -> {});
        try {
            var _ = finish(CompletableFuture.anyOf(accepted, watch), timeout);
        } finally {
            watch.cancel(false);
        }
    }

    private <T> T finish(CompletableFuture<T> call, Duration limit) {
        try {
            return Uninterruptibles.getUninterruptibly(call, limit);
        } catch (TimeoutException e) {
            call.cancel(false);
            throw KubernetesException.outage(
                    "no answer from the API server " + settings.address() + " within " + ValueParsers.text(limit));
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KubernetesException failure ? failure : new IllegalStateException(e);
        }
    }
}
