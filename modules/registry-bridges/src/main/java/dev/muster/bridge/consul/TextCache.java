// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul;

import com.google.protobuf.ByteString;
import dev.muster.bridge.BoundedCache;
import java.util.List;
import java.util.function.Supplier;

/** Keeps the texts of lists, because clients ask for the same ones every second. Confined to the thread of the renderer. */
final class TextCache {
    private final BoundedCache<Key, Entry> texts = new BoundedCache<>();

    /** Clients with equal roles see the same services. */
    record Key(ConsulLists list, ConsulQuery query, String name, List<String> roles) {
        long bytes() {
            return BoundedCache.bytesOf(List.of(name, query.namespace()))
                    + BoundedCache.bytesOf(query.tags())
                    + BoundedCache.bytesOf(roles);
        }
    }

    /** The index of a list, and the fingerprint of the rules that decide who may read it. */
    record Version(long index, long access) {}

    private record Entry(Version version, ByteString text) {}

    /** Returns the text in UTF-8. All responses share it. */
    ByteString get(Key key, Version version, Supplier<String> text) {
        Entry known = texts.get(key);
        if (known != null && known.version().equals(version)) {
            return known.text();
        }
        ByteString created = ByteString.copyFromUtf8(text.get());
        texts.put(key, new Entry(version, created), key.bytes() + created.size());
        return created;
    }
}
