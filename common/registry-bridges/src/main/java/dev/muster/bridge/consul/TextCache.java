// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul;

import com.google.protobuf.ByteString;
import dev.muster.memory.BoundedCache;
import dev.muster.response.Body;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Caches the rendered JSON of lists, because clients ask for the same ones every second. Confined to the thread of the renderer. */
final class TextCache {
    private final BoundedCache texts;

    /** The cache key. It has the roles instead of the client, because clients with equal roles see the same services. */
    record Key(ConsulLists list, ConsulQuery query, String name, List<String> roles) {
        long bytes() {
            return BoundedCache.bytesOf(List.of(name, query.namespace()))
                    + BoundedCache.bytesOf(query.tags())
                    + BoundedCache.bytesOf(roles);
        }
    }

    /** The index of a list, and the fingerprint of the rules that decide who may read it. */
    record Version(long index, long access) {}

    /** A cached list. Its text is empty if the list is too long for the cache. */
    private record Entry(Version version, Optional<ByteString> text) {}

    TextCache(BoundedCache texts) {
        this.texts = texts;
    }

    /** Returns the body of a list. All responses share the cached text; a list that is too large for the cache is streamed to each one. */
    Body get(Key key, Version version, Supplier<Body> list) {
        Entry known = texts.get(key, Entry.class);
        if (known == null || !known.version().equals(version)) {
            known = new Entry(version, list.get().collect(texts.maxValueBytes()));
            texts.put(
                    key, known, key.bytes() + known.text().map(ByteString::size).orElse(0));
        }
        return known.text().map(Body::of).orElseGet(list);
    }
}
