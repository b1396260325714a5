// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.memory;

import dev.muster.core.RegistryState;
import dev.muster.core.catalog.NamespaceSizes;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.lease.Lease;
import dev.muster.core.name.ServiceName;
import dev.muster.v1.KindUse;
import dev.muster.v1.NamespaceUse;
import dev.muster.v1.PrincipalUse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Breaks down the quota usage by kind, namespace and principal. Stateless. */
public final class UseReport {
    private static final int LARGEST_NAMESPACES = 100;
    private static final int LARGEST_PRINCIPALS = 10;

    private UseReport() {}

    /** Returns the parts of {@link RegistryState#usedBytes}, the largest first. */
    public static List<KindUse> kinds(RegistryState state) {
        long lockInstances = state.catalog().namespaces().of(ServiceName.LOCKS_NAMESPACE);
        List<KindUse> kinds = new ArrayList<>(List.of(
                kind("instances", state.catalog().heapBytes() - lockInstances),
                kind("leases", state.leases().heapBytes()),
                kind("sessions", state.sessions().heapBytes()),
                kind("locks", state.locks().heapBytes() + lockInstances),
                kind("keyspaces", state.keyspaces().usedBytes(state.featureLevel())),
                kind("pairs", state.pairs().heapBytes()),
                kind("access", state.access().heapBytes()),
                kind("maintenance", state.maintenance().heapBytes())));
        kinds.sort(Comparator.comparingLong(KindUse::getBytes).reversed());
        return kinds;
    }

    private static KindUse kind(String name, long bytes) {
        return KindUse.newBuilder().setKind(name).setBytes(bytes).build();
    }

    /** Returns the largest namespaces and all with a quota, the largest first. */
    public static List<NamespaceUse> namespaces(RegistryState state) {
        NamespaceSizes sizes = state.catalog().namespaces();
        NamespaceSizes baseline = state.shares().baselineOr(sizes);
        NavigableSet<String> shown =
                new TreeSet<>(Comparator.comparingLong(sizes::of).reversed().thenComparing(Comparator.naturalOrder()));
        for (String name : sizes.names()) {
            shown.add(name);
            if (shown.size() > LARGEST_NAMESPACES) {
                shown.pollLast();
            }
        }
        state.shares().limited().forEach(shown::add);
        return shown.stream()
                .map(name -> NamespaceUse.newBuilder()
                        .setNamespace(name)
                        .setInstances(instances(state, name))
                        .setBytes(sizes.of(name))
                        .setQuotaBytes(state.shares().quotaOf(name).bytes())
                        .setGrownBytes(Math.max(0, sizes.of(name) - baseline.of(name)))
                        .build())
                .toList();
    }

    private static int instances(RegistryState state, String namespace) {
        int instances = 0;
        for (ServiceEntry service : state.catalog().servicesAfter(namespace, "")) {
            if (!service.namespace().equals(namespace)) {
                break;
            }
            instances += service.size();
        }
        return instances;
    }

    /** Returns the principals with the most leases, in that order. */
    public static List<PrincipalUse> principals(RegistryState state) {
        Map<String, PrincipalUse.Builder> byName = new TreeMap<>();
        for (Lease lease : state.leases().all()) {
            PrincipalUse.Builder use = byName.computeIfAbsent(
                    lease.owner(), name -> PrincipalUse.newBuilder().setPrincipal(name));
            use.setLeases(use.getLeases() + 1).setSessions(use.getSessions() + (lease.isSessionLease() ? 1 : 0));
        }
        return byName.values().stream()
                .map(PrincipalUse.Builder::build)
                .sorted(Comparator.comparingInt(PrincipalUse::getLeases).reversed())
                .limit(LARGEST_PRINCIPALS)
                .toList();
    }
}
