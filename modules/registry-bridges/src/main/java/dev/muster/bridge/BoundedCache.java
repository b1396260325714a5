// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A cache whose memory is bounded. When it is full, it removes the entries that were not used for the longest time. Clients select the
 * keys, so an entry counts with its key, and also if its value is empty. Thread-safe.
 */
public final class BoundedCache<K, V> {
    private static final long MAX_BYTES = 32 * 1024 * 1024;
    /** The objects of an entry in this class, and the fixed parts of its key and its value. */
    private static final int ENTRY_BYTES = 400;
    /** A string without its characters, and the reference to it. */
    private static final int STRING_BYTES = 48;

    private final Map<K, Entry<V>> entries = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    private record Entry<T>(T value, long bytes) {}

    /** Returns the memory that these texts need at most. */
    public static long bytesOf(Iterable<String> texts) {
        long sum = 0;
        for (String text : texts) {
            sum += STRING_BYTES + (long) Character.BYTES * text.length();
        }
        return sum;
    }

    /** Returns the value; null if the cache has none. */
    public synchronized @Nullable V get(K key) {
        Entry<V> entry = entries.get(key);
        return entry == null ? null : entry.value();
    }

    /** Adds or replaces an entry. {@code contentBytes} is the memory of the texts and lists in key and value. */
    public synchronized void put(K key, V value, long contentBytes) {
        Entry<V> added = new Entry<>(value, ENTRY_BYTES + contentBytes);
        Entry<V> replaced = entries.put(key, added);
        bytes += added.bytes() - (replaced == null ? 0 : replaced.bytes());
        for (Iterator<Entry<V>> oldest = entries.values().iterator(); bytes > MAX_BYTES; oldest.remove()) {
            bytes -= oldest.next().bytes();
        }
    }
}
