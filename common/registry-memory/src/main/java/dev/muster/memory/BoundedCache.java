// SPDX-License-Identifier: Apache-2.0
package dev.muster.memory;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An LRU cache with bounded memory. Clients determine the keys, so the size of a key counts towards the bound, even if the value is
 * empty. Each component that uses the cache has its own key class. Thread-safe.
 */
public final class BoundedCache {
    /** Estimated heap bytes per entry: the objects of this class, and the fixed parts of its key and its value. */
    private static final int ENTRY_BYTES = 400;

    /** Estimated heap bytes per string without its characters, including the reference to it. */
    private static final int STRING_BYTES = 48;

    private final LongSupplier maxBytes;
    private final Map<Object, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
    private final AtomicLong bytes = new AtomicLong();

    private record Entry(Object value, long bytes) {}

    /** Creates a cache. {@code maxBytes} is queried for each new entry. */
    public BoundedCache(LongSupplier maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Returns the memory that these texts need at most. */
    public static long bytesOf(Iterable<String> texts) {
        long sum = 0;
        for (String text : texts) {
            sum += STRING_BYTES + (long) Character.BYTES * text.length();
        }
        return sum;
    }

    /**
     * Returns the size of the largest value worth caching. A larger one would displace most others, and should be
     * streamed instead of built.
     */
    public long maxValueBytes() {
        return maxBytes.getAsLong() / 2;
    }

    /** Returns the value; null if the cache has none. */
    public synchronized <V> @Nullable V get(Object key, Class<V> type) {
        Entry entry = entries.get(key);
        return entry == null ? null : type.cast(entry.value());
    }

    /** Adds or replaces an entry. {@code contentBytes} is the memory of the texts and lists in key and value. */
    public synchronized void put(Object key, Object value, long contentBytes) {
        Entry added = new Entry(value, ENTRY_BYTES + contentBytes);
        Entry replaced = entries.put(key, added);
        bytes.addAndGet(added.bytes() - (replaced == null ? 0 : replaced.bytes()));
        long max = maxBytes.getAsLong();
        for (Iterator<Entry> oldest = entries.values().iterator(); bytes.get() > max; oldest.remove()) {
            bytes.addAndGet(-oldest.next().bytes());
        }
    }

    synchronized void clear() {
        entries.clear();
        bytes.set(0);
    }

    long bytes() {
        return bytes.get();
    }
}
