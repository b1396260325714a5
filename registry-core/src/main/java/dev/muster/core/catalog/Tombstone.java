// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.catalog;

import com.google.protobuf.ByteString;
import dev.muster.core.collect.HeapBytes;
import dev.muster.core.name.InstanceName;
import org.jspecify.annotations.Nullable;

/**
 * The record of a removed instance. It lets the registry reject older incarnations of the instance, and lets a resumed watch report the
 * removal. Immutable.
 *
 * @param id the id of the instance within the service
 * @param incarnation the last incarnation of the instance
 * @param revision the revision that removed the instance
 * @param overridden the encoded instance if it had overrides, which apply again when its process returns; otherwise
 *     empty
 */
public record Tombstone(String id, long incarnation, long revision, ByteString overridden) {
    static Tombstone of(InstanceRecord removed, long revision, boolean remembers) {
        return new Tombstone(
                removed.id(), removed.incarnation(), revision, remembers ? removed.encoded() : ByteString.EMPTY);
    }

    /** Returns {@link #overridden} as the instance with this key; null if it is empty. */
    public @Nullable InstanceRecord remembered(InstanceName key) {
        return overridden.isEmpty() ? null : InstanceRecord.read(key, overridden.toByteArray(), 0, null);
    }

    /** The heap that the tombstone takes. It is in three maps, two of which have a {@link TombstoneSortKey} with its own key. */
    int heapBytes() {
        int kept = overridden.isEmpty() ? 0 : HeapBytes.bytes(overridden.size());
        return 40 + 3 * HeapBytes.MAP_ENTRY + 2 * (48 + HeapBytes.name(id)) + kept;
    }
}
