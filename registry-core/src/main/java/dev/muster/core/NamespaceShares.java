// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import dev.muster.core.catalog.NamespaceSizes;
import dev.muster.core.collect.HeapBytes;
import dev.muster.core.collect.OrderedMap;
import dev.muster.core.hash.Fingerprint;

/**
 * The division of the {@link Quota} among namespaces: the per-namespace quotas and the baseline. Empty below feature
 * level 6. Immutable.
 *
 * <p>The baseline has the sizes that the namespaces had when the quota became {@linkplain Quota#isCrowded nearly full}, and tells which
 * of them have grown since. Their current sizes alone cannot identify a leak: the largest namespace is often production, and not the
 * one that leaks.
 */
public final class NamespaceShares {
    public static final NamespaceShares NONE = new NamespaceShares(OrderedMap.empty(), 0, NamespaceSizes.EMPTY);

    /** The value of {@code Error.quota} if the quota of a namespace refuses a write. */
    public static final String QUOTA_NAME = "namespace";

    public static final long MIN_QUOTA_BYTES = 64 << 10;

    private static final int BYTES_PER_QUOTA = 32 + HeapBytes.MAP_ENTRY + HeapBytes.bytes(Limits.MAX_NAME_CHARS);

    private final OrderedMap<String, Quota> quotas;
    private final long quotaSum;
    private final NamespaceSizes baseline;

    private NamespaceShares(OrderedMap<String, Quota> quotas, long quotaSum, NamespaceSizes baseline) {
        this.quotas = quotas;
        this.quotaSum = quotaSum;
        this.baseline = baseline;
    }

    public boolean isEmpty() {
        return quotas.isEmpty() && baseline.isEmpty();
    }

    public int quotaCount() {
        return quotas.size();
    }

    /** The namespaces with a quota of their own, ordered. */
    public Iterable<String> limited() {
        return quotas.keys();
    }

    public Quota quotaOf(String namespace) {
        Quota quota = quotas.get(namespace);
        return quota == null ? Quota.NONE : quota;
    }

    /** Replaces the quota of the namespace. {@link Quota#NONE} removes it. */
    public NamespaceShares withQuota(String namespace, Quota quota) {
        return new NamespaceShares(
                quota.isNone() ? quotas.remove(namespace) : quotas.put(namespace, quota),
                quotaSum + fingerprint(namespace, quota) - fingerprint(namespace, quotaOf(namespace)),
                baseline);
    }

    /** The sizes that the namespaces had when the cluster's quota became nearly full. Empty while it is not nearly full. */
    public NamespaceSizes baseline() {
        return baseline;
    }

    /**
     * Returns the baseline, the namespace sizes from when the quota became nearly full. If none is recorded yet, returns
     * {@code current}, which would become the baseline.
     */
    public NamespaceSizes baselineOr(NamespaceSizes current) {
        return baseline.isEmpty() ? current : baseline;
    }

    public NamespaceShares withBaseline(NamespaceSizes sizes) {
        return sizes == baseline ? this : new NamespaceShares(quotas, quotaSum, sizes);
    }

    long heapBytes() {
        return (long) quotas.size() * BYTES_PER_QUOTA + baseline.heapBytes();
    }

    long fingerprint() {
        return Fingerprint.mix(quotas.size(), quotaSum, baseline.fingerprint());
    }

    private static long fingerprint(String namespace, Quota quota) {
        return quota.isNone() ? 0 : Fingerprint.mix(Fingerprint.of(namespace), quota.fingerprint());
    }
}
