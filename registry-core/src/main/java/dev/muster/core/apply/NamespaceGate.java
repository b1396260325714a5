// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.NamespaceShares;
import dev.muster.core.Quota;
import dev.muster.core.Rejection;
import dev.muster.core.apply.QuotaGate.Allowance;
import dev.muster.core.catalog.NamespaceSizes;
import dev.muster.core.name.ServiceName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Applies quota limits to the namespaces that an operation has enlarged, from feature level 6 on. Growth is measured from the baseline
 * in {@link NamespaceShares}: the size that a namespace had when the cluster's quota became nearly full. Stateless.
 *
 * <p>For example, with a quota of 64 MiB, a namespace that is no larger than its baseline can write until the registry uses 68 MiB. If
 * it has grown by up to 1 MiB, that limit is 66 MiB, and otherwise 64 MiB. The allowance for small growth applies only if the other
 * namespaces together, or leases without instances, take more than 1/64 of the quota. A single namespace can fill the whole quota. The
 * baselines are forgotten when the use falls below 15/16 of the quota again.
 */
final class NamespaceGate {
    private NamespaceGate() {}

    /** Rejects growth beyond the quota of a namespace, which has a reserve like the quota of the cluster. */
    static void checkOwnQuotas(Draft draft) {
        if (draft.shares.quotaCount() == 0) {
            return;
        }
        for (String namespace : enlarged(draft)) {
            Quota own = draft.shares.quotaOf(namespace);
            long size = draft.catalog.namespaces().of(namespace);
            if (!own.isNone() && size > own.bytes()) {
                Allowance allowance = QuotaGate.allowance(draft.base(), draft.command());
                // Do not limit writes that may use the whole reserve: a health check result must be stored, however
                // small the namespace's reserve is.
                if (allowance != Allowance.RESERVE && size > allowance.limit(own)) {
                    throw Rejection.namespaceQuota(
                            namespace, own, draft.base().catalog().namespaces().of(namespace));
                }
            }
        }
    }

    /**
     * Returns how much of the reserve above a full quota an operation that adds data may use. A namespace may use half of it to grow
     * back to its baseline (its size when the quota became nearly full). For modest growth beyond that it may use a quarter, unless the
     * registry contains little else. The part is smaller so that a leak into many namespaces leaves room for replaced instances, leases
     * and locks.
     */
    static Allowance allowanceForGrowth(Draft draft, Quota quota) {
        if (!draft.base().pastRules().hasNamespaceShares()) {
            return Allowance.QUOTA;
        }

        // A new keyspace enlarges no namespace, and so is treated like a lease or a lock.
        Allowance allowance = Allowance.HALF_RESERVE;
        for (String namespace : enlarged(draft)) {
            long size = draft.catalog.namespaces().of(namespace);
            long growth = growth(draft, namespace);
            if (growth > 0) {
                boolean isAlone = draft.catalog.heapBytes() - size <= quota.modestGrowthBytes()
                        && !PrincipalLeakDetector.hasEmptyLeases(draft, quota);
                if (isAlone || growth > quota.modestGrowthBytes()) {
                    return Allowance.QUOTA;
                }
                allowance = Allowance.QUARTER_RESERVE;
            }
        }
        return allowance;
    }

    /** Describes the namespace that has grown most, of those that the operation enlarges. The operation must enlarge at least one. */
    static String describeGrowth(Draft draft) {
        String namespace = Collections.max(
                enlarged(draft),
                Comparator.<String>comparingLong(name -> growth(draft, name)).thenComparing(Comparator.naturalOrder()));
        return "with this, the namespace " + namespace + " would have grown by "
                + Quota.fineText(growth(draft, namespace)) + " since the quota became nearly full";
    }

    static long growth(Draft draft, String namespace) {
        return draft.catalog.namespaces().of(namespace) - baseline(draft).of(namespace);
    }

    /**
     * Returns the baseline to store after the operation: the namespace sizes from when the quota became nearly full. It stays the same
     * while the quota is nearly full, and is empty otherwise.
     */
    static NamespaceSizes nextBaseline(Draft draft) {
        return draft.base().pastRules().hasNamespaceShares() && draft.quota.isCrowded(draft.usedBytes())
                ? baseline(draft)
                : NamespaceSizes.EMPTY;
    }

    private static NamespaceSizes baseline(Draft draft) {
        return draft.shares.baselineOr(draft.base().catalog().namespaces());
    }

    /** Returns the namespaces that the operation has enlarged. The list may contain duplicates. */
    private static List<String> enlarged(Draft draft) {
        List<String> namespaces = new ArrayList<>(1);
        if (draft.command().hasAcquireLock()) {
            // The grant of a frequently granted lock may have no event that names its namespace.
            namespaces.add(ServiceName.LOCKS_NAMESPACE);
        } else {
            draft.changedServices().forEach(service -> namespaces.add(service.namespace()));
        }
        NamespaceSizes before = draft.base().catalog().namespaces();
        namespaces.removeIf(name -> draft.catalog.namespaces().of(name) <= before.of(name));
        return namespaces;
    }
}
