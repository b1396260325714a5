// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.collect;

/** A multiset of names: counts how often each name occurs. Immutable, thus thread-safe. */
public final class NameMultiset {
    public static final NameMultiset EMPTY = new NameMultiset(OrderedMap.empty());

    private final OrderedMap<String, Integer> counts;

    private NameMultiset(OrderedMap<String, Integer> counts) {
        this.counts = counts;
    }

    public int of(String name) {
        Integer count = counts.get(name);
        return count == null ? 0 : count;
    }

    public NameMultiset plus(String name) {
        return new NameMultiset(counts.put(name, of(name) + 1));
    }

    /** Decrements the count of the name, which must be above 0. */
    public NameMultiset minus(String name) {
        int count = of(name);
        return new NameMultiset(count == 1 ? counts.remove(name) : counts.put(name, count - 1));
    }
}
