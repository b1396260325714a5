// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.util.List;

/**
 * What fills the memory quota. Immutable.
 *
 * @param quota the quota, its use and the largest services
 * @param kinds the memory use by kind of data, the largest first
 * @param namespaces the 100 largest namespaces, and all with a quota of their own; the largest first
 * @param principals the ten principals with the most leases, in that order
 * @param storedResultBytes what the results of writes with an idempotency key take outside of the quota
 */
public record MemoryUse(
        MemoryQuota quota,
        List<KindUse> kinds,
        List<NamespaceUse> namespaces,
        List<PrincipalUse> principals,
        long storedResultBytes) {
    /** Copies the lists. */
    public MemoryUse {
        kinds = List.copyOf(kinds);
        namespaces = List.copyOf(namespaces);
        principals = List.copyOf(principals);
    }

    /**
     * The part of the quota that one kind of data takes.
     *
     * @param kind such as {@code instances}, {@code leases} or {@code locks}; later releases may have more
     * @param bytes the memory that it takes
     */
    public record KindUse(String kind, long bytes) {}

    /**
     * The part of the quota that one namespace takes.
     *
     * @param namespace its name
     * @param instances the number of its instances
     * @param bytes the memory that they take
     * @param quotaBytes its own quota; 0 for none
     * @param grownBytes how much the namespace has grown since the cluster's memory use passed 15/16 of the cluster's quota; 0 while the
     *     use is below that threshold
     */
    public record NamespaceUse(String namespace, int instances, long bytes, long quotaBytes, long grownBytes) {}

    /**
     * What one principal holds.
     *
     * @param principal its name; empty for callers without credentials
     * @param leases the number of its leases, including that of each session
     * @param sessions the number of its sessions
     */
    public record PrincipalUse(String principal, int leases, int sessions) {}
}
