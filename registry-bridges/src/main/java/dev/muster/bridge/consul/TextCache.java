// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Keeps the texts of lists, because clients ask for the same ones every second. Confined to the thread of the renderer. */
final class TextCache {
    /** The size of all texts. Those that were not used for the longest time are removed. */
    private static final int MAX_CHARS = 32 * 1024 * 1024;

    private final Map<Key, Entry> texts = new LinkedHashMap<>(16, 0.75f, true);
    private int chars;

    /** Clients with equal roles see the same services. */
    record Key(ConsulLists list, ConsulQuery query, String name, List<String> roles) {}

    /** The index of a list, and the fingerprint of the rules that decide who may read it. */
    record Version(long index, long access) {}

    private record Entry(Version version, String text) {}

    String get(Key key, Version version, Supplier<String> text) {
        Entry known = texts.get(key);
        if (known != null && known.version().equals(version)) {
            return known.text();
        }
        Entry created = new Entry(version, text.get());
        texts.put(key, created);
        chars += created.text().length() - (known == null ? 0 : known.text().length());
        for (Iterator<Entry> oldest = texts.values().iterator(); chars > MAX_CHARS; oldest.remove()) {
            chars -= oldest.next().text().length();
        }
        return created.text();
    }
}
