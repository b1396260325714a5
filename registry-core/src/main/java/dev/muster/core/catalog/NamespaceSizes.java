// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.catalog;

import dev.muster.core.collect.HeapBytes;
import dev.muster.core.collect.OrderedMap;
import dev.muster.core.hash.Fingerprint;

/**
 * The heap that the instances and services of each namespace take. Successive changes of the same namespace take constant time.
 * Immutable, thus thread-safe.
 */
public final class NamespaceSizes {
    public static final NamespaceSizes EMPTY = new NamespaceSizes(OrderedMap.empty(), 0);

    private static final int ENTRY_BYTES = HeapBytes.MAP_ENTRY + HeapBytes.NUMBER + HeapBytes.bytes(128);

    private final OrderedMap<String, Long> sizes;
    private final long sum;

    private NamespaceSizes(OrderedMap<String, Long> sizes, long sum) {
        this.sizes = sizes;
        this.sum = sum;
    }

    public boolean isEmpty() {
        return sizes.isEmpty();
    }

    /** The namespaces that have instances, ordered. */
    public Iterable<String> names() {
        return sizes.keys();
    }

    /** Returns the size of the namespace; 0 if it has no instances. */
    public long of(String namespace) {
        Long size = sizes.get(namespace);
        return size == null ? 0 : size;
    }

    /** Adds to the size of the namespace. The amount may be negative. */
    public NamespaceSizes plus(String namespace, long bytes) {
        if (bytes == 0) {
            return this;
        }
        long size = of(namespace) + bytes;
        // String.hashCode is safe in the fingerprint, because the language specifies it, so it is the same on all
        // nodes. It is also fast, because the string caches it.
        return new NamespaceSizes(
                size == 0 ? sizes.remove(namespace) : sizes.put(namespace, size),
                sum + bytes * (2L * namespace.hashCode() + 1));
    }

    /** The heap that this index itself takes, assuming that all names have the maximum length. */
    public long heapBytes() {
        return (long) sizes.size() * ENTRY_BYTES;
    }

    public long fingerprint() {
        return Fingerprint.mix(sizes.size(), sum);
    }
}
