// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.session;

import com.google.protobuf.ByteString;
import dev.muster.core.collect.HeapBytes;
import dev.muster.core.hash.Fingerprint;

/**
 * The stored result of an executed request with an idempotency key. Immutable.
 *
 * @param owner the authenticated principal of the caller; empty for an anonymous one
 * @param key the idempotency key that the caller chose
 * @param digest the fingerprint of the operation
 * @param result an encoded {@link dev.muster.v1.Result}
 */
public record KeyedResult(String owner, String key, long digest, ByteString result) {
    /** The heap that the result takes in {@link KeyedResults}, whose index has a second copy of the owner and the key. */
    int heapBytes() {
        return 32
                + HeapBytes.MAP_ENTRY
                + 2 * (HeapBytes.name(owner) + HeapBytes.text(key))
                + HeapBytes.bytes(result.size());
    }

    long fingerprint() {
        return Fingerprint.mix(
                Fingerprint.of(owner), Fingerprint.of(key), digest, Fingerprint.of(result.toByteArray()));
    }
}
