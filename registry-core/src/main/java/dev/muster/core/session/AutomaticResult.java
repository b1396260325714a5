// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.session;

import com.google.protobuf.ByteString;
import dev.muster.core.collect.HeapBytes;
import dev.muster.core.hash.Fingerprint;

/**
 * The response or rejection of a write with an automatic idempotency key, which a client library generates. Immutable.
 *
 * @param id identifies the write
 * @param caller the fingerprint of the caller's principal, which can differ between attempts
 * @param result an encoded {@link dev.muster.v1.Result}
 */
public record AutomaticResult(Id id, long caller, ByteString result) {
    private static final int OBJECT_BYTES = 64;

    /**
     * Identifies a write across all its attempts. Two different writes can get the same id only if their idempotency keys contain the
     * same revision.
     *
     * @param revision the revision in the key
     * @param hash the fingerprint of key and operation
     */
    public record Id(long revision, long hash) implements Comparable<Id> {
        @Override
        public int compareTo(Id other) {
            return revision == other.revision ? Long.compare(hash, other.hash) : Long.compare(revision, other.revision);
        }
    }

    int heapBytes() {
        return OBJECT_BYTES + HeapBytes.MAP_ENTRY + HeapBytes.bytes(result.size());
    }

    long fingerprint() {
        return Fingerprint.mix(id.revision(), id.hash() ^ caller, Fingerprint.of(result.toByteArray()));
    }
}
