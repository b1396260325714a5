// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.catalog;

import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;

/**
 * The sort key of a tombstone in the order of removals: by revision, then by instance. One revision can remove many
 * instances. Immutable.
 *
 * @param revision the revision that removed the instance
 * @param key the removed instance
 */
record TombstoneSortKey(long revision, InstanceName key) implements Comparable<TombstoneSortKey> {
    private static final InstanceName LOWEST = new InstanceName(new ServiceName("", ""), "");

    /** Returns the lower bound for all removals after the revision. */
    static TombstoneSortKey after(long revision) {
        return new TombstoneSortKey(revision + 1, LOWEST);
    }

    @Override
    public int compareTo(TombstoneSortKey other) {
        int order = Long.compare(revision, other.revision);
        return order != 0 ? order : key.compareTo(other.key);
    }
}
