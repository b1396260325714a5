// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.muster.client.ServiceInstance;
import dev.muster.client.internal.mapping.InstanceMapper;
import dev.muster.v1.Instance;
import dev.muster.v1.LookupRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decodes the instance lists of lookup responses, and reuses previous results. Programs look up services far more often
 * than the services change, so an instance that arrives with the same bytes as last time is not decoded again.
 * Thread-safe.
 */
final class DecodedListCache {
    /** The number of services whose last list is cached. When it is reached, the cache is cleared. */
    static final int MAX_ENTRIES = 256;
    /** Longer lists are not cached. */
    static final int MAX_LIST_SIZE = 1_024;

    private record Query(String namespace, String service, boolean all, String selector) {}

    /** A decoded list and the bytes from which it was decoded. */
    private record Entry(List<ByteString> encoded, List<ServiceInstance> instances) {
        static final Entry EMPTY = new Entry(List.of(), List.of());
    }

    private final Map<Query, Entry> entries = new ConcurrentHashMap<>();

    /** Returns the decoded instances of a response to the request. */
    @SuppressWarnings("ReferenceEquality") // Justification: the same list proves that nothing was decoded again.
    List<ServiceInstance> instances(LookupRequest request, List<ByteString> encoded) {
        if (encoded.size() > MAX_LIST_SIZE) {
            return encoded.stream()
                    .map(DecodedListCache::decode)
                    .map(new StringInterner()::share)
                    .toList();
        }
        if (!request.getId().isEmpty()) {
            return decode(encoded, Entry.EMPTY);
        }
        Query query = new Query(request.getNamespace(), request.getService(), request.getAll(), request.getSelector());
        Entry cached = entries.getOrDefault(query, Entry.EMPTY);
        List<ServiceInstance> instances = decode(encoded, cached);
        if (instances != cached.instances()) {
            if (entries.size() >= MAX_ENTRIES) {
                entries.clear();
            }
            entries.put(
                    query,
                    new Entry(encoded.stream().map(DecodedListCache::copy).toList(), instances));
        }
        return instances;
    }

    private static List<ServiceInstance> decode(List<ByteString> encoded, Entry cached) {
        List<ServiceInstance> instances = new ArrayList<>(encoded.size());
        boolean same = cached.encoded().size() == encoded.size();
        for (int i = 0; i < encoded.size(); i++) {
            if (i < cached.encoded().size()
                    && isEqual(encoded.get(i), cached.encoded().get(i))) {
                instances.add(cached.instances().get(i));
            } else {
                instances.add(decode(encoded.get(i)));
                same = false;
            }
        }
        return same ? cached.instances() : List.copyOf(instances);
    }

    private static ServiceInstance decode(ByteString encoded) {
        try {
            return InstanceMapper.instance(Instance.parseFrom(encoded));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("an instance cannot be decoded", e);
        }
    }

    /** Compares as byte buffers, which compare many bytes at a time. */
    private static boolean isEqual(ByteString one, ByteString other) {
        return one.size() == other.size() && one.asReadOnlyByteBuffer().equals(other.asReadOnlyByteBuffer());
    }

    /** Copies the bytes, because the original is a slice that would keep the whole frame in memory. */
    private static ByteString copy(ByteString part) {
        return ByteString.copyFrom(part.asReadOnlyByteBuffer());
    }
}
