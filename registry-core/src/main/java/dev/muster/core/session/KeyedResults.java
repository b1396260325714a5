// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.session;

import dev.muster.core.Limits;
import dev.muster.core.collect.OrderedMap;
import dev.muster.core.collect.PersistentQueue;
import dev.muster.core.hash.Fingerprint;
import org.jspecify.annotations.Nullable;

/** The results of the last requests with an idempotency key, up to {@link Limits#MAX_KEYED_RESULTS}. Immutable, thus thread-safe. */
public final class KeyedResults {
    private static final KeyedResults EMPTY =
            new KeyedResults(OrderedMap.empty(), PersistentQueue.empty(KeyedResult::heapBytes), 0);

    private final OrderedMap<String, KeyedResult> byKey;
    private final PersistentQueue<KeyedResult> oldestFirst;
    private final long sum;

    private KeyedResults(OrderedMap<String, KeyedResult> byKey, PersistentQueue<KeyedResult> oldestFirst, long sum) {
        this.byKey = byKey;
        this.oldestFirst = oldestFirst;
        this.sum = sum;
    }

    public static KeyedResults empty() {
        return EMPTY;
    }

    public int size() {
        return oldestFirst.size();
    }

    /** All results, the oldest first. */
    public Iterable<KeyedResult> all() {
        return oldestFirst;
    }

    /** Returns the result of this caller's request; null if it is unknown. */
    public @Nullable KeyedResult get(String owner, String key) {
        return byKey.get(index(owner, key));
    }

    /** Adds the result of a request whose idempotency key is not stored yet. Removes the oldest result if there are too many. */
    public KeyedResults with(KeyedResult result) {
        KeyedResults rest = size() < Limits.MAX_KEYED_RESULTS ? this : withoutOldest();
        return new KeyedResults(
                rest.byKey.put(index(result.owner(), result.key()), result),
                rest.oldestFirst.append(result),
                rest.sum + result.fingerprint());
    }

    private KeyedResults withoutOldest() {
        KeyedResult oldest = oldestFirst.get(0);
        return new KeyedResults(
                byKey.remove(index(oldest.owner(), oldest.key())), oldestFirst.drop(1), sum - oldest.fingerprint());
    }

    public long heapBytes() {
        return oldestFirst.heapBytes();
    }

    /** The hash of the content. */
    public long fingerprint() {
        return Fingerprint.mix(size(), sum);
    }

    /** Returns the map key. A newline is a safe separator, because a principal contains none. */
    private static String index(String owner, String key) {
        return owner + '\n' + key;
    }
}
