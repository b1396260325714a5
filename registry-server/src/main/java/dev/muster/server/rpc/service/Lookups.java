// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import com.google.protobuf.UnknownFieldSet;
import dev.muster.core.RegistryState;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.lease.Lease;
import dev.muster.core.name.ServiceName;
import dev.muster.v1.Header;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.LookupResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Answers lookups from a state. The answer for a service is created once after each change of the service and then shared
 * by all callers. Thread-safe.
 *
 * <p>The answer contains instances in their stored encoding, as unknown fields with the number of the instance field. The
 * wire format is the same, and no instance is parsed or encoded.
 */
final class Lookups {
    /** The capacity of the cache. A full cache is cleared. */
    private static final int MAX_CACHED = 4_096;

    private record CacheKey(ServiceName service, boolean all) {}

    /** An answer without the header and the number of held instances, which change independently of the service. */
    private record CachedAnswer(ServiceEntry service, LookupResponse answer) {}

    private final Map<CacheKey, CachedAnswer> cache = new ConcurrentHashMap<>();

    LookupResponse answer(RegistryState state, LookupRequest request, Header header) {
        ServiceName name = ServiceName.of(request.getNamespace(), request.getService());
        ServiceEntry service = state.catalog().service(name);
        if (service == null) {
            return LookupResponse.newBuilder().setHeader(header).build();
        }
        LookupResponse answer = request.getId().isEmpty()
                ? whole(new CacheKey(name, request.getAll()), service)
                : one(service, request.getId(), request.getAll());
        return answer.toBuilder()
                .setHeader(header)
                .setHeld(held(state, service, request))
                .build();
    }

    /** The number of listed instances whose lease has expired but is held by the expiry budget. */
    static int held(RegistryState state, ServiceEntry service) {
        int held = 0;
        if (state.leases().heldCount() > 0) {
            for (InstanceRecord instance : service.unordered()) {
                held += isHeld(state, instance) ? 1 : 0;
            }
        }
        return held;
    }

    private static int held(RegistryState state, ServiceEntry service, LookupRequest request) {
        int held = 0;
        if (state.leases().heldCount() > 0) {
            for (InstanceRecord instance : service.unordered()) {
                boolean shown = shows(instance, request.getAll())
                        && (request.getId().isEmpty() || request.getId().equals(instance.id()));
                held += shown && isHeld(state, instance) ? 1 : 0;
            }
        }
        return held;
    }

    private LookupResponse whole(CacheKey key, ServiceEntry service) {
        CachedAnswer known = cache.get(key);
        if (known != null && known.service() == service) {
            return known.answer();
        }
        LookupResponse created = list(service, service.instances(), key.all());
        if (cache.size() >= MAX_CACHED) {
            cache.clear();
        }
        cache.put(key, new CachedAnswer(service, created));
        return created;
    }

    private static LookupResponse one(ServiceEntry service, String id, boolean all) {
        InstanceRecord instance = service.instance(id);
        return list(service, instance == null ? List.of() : List.of(instance), all);
    }

    private static LookupResponse list(ServiceEntry service, Iterable<InstanceRecord> instances, boolean all) {
        UnknownFieldSet.Field.Builder shown = UnknownFieldSet.Field.newBuilder();
        int notServing = 0;
        for (InstanceRecord instance : instances) {
            if (shows(instance, all)) {
                shown.addLengthDelimited(instance.encoded());
            } else {
                notServing++;
            }
        }
        return LookupResponse.newBuilder()
                .setKnown(service.size() > 0)
                .setNotServing(notServing)
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(LookupResponse.INSTANCES_FIELD_NUMBER, shown.build())
                        .build())
                .build();
    }

    private static boolean shows(InstanceRecord instance, boolean all) {
        return all || instance.serving();
    }

    /** Whether the lease of the instance has expired but is held by the expiry budget. */
    static boolean isHeld(RegistryState state, InstanceRecord instance) {
        @Nullable Lease lease = instance.lease() == 0 ? null : state.leases().get(instance.lease());
        return lease != null && lease.held();
    }
}
