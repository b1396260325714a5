// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.core.RegistryState;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.name.ServiceName;
import dev.muster.response.ListElements;
import dev.muster.response.ListMessage;
import dev.muster.v1.Header;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.LookupResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Answers lookups from a state. An answer refers to the instances of that state; none is parsed or copied. Stateless. */
final class Lookups {
    private Lookups() {}

    static ListMessage answer(RegistryState state, LookupRequest request, Header header) {
        ServiceEntry service = state.catalog().service(ServiceName.of(request.getNamespace(), request.getService()));
        List<InstanceRecord> asked =
                new InstanceSelectorFilter(request.getSelector()).of(asked(service, request.getId()));
        List<InstanceRecord> shown = request.getAll() || service == null || service.serving() == service.size()
                ? asked
                : asked.stream().filter(InstanceRecord::serving).toList();
        LookupResponse.Builder head = LookupResponse.newBuilder()
                .setHeader(header)
                .setKnown(service != null && service.size() > 0)
                .setNotServing(asked.size() - shown.size())
                .setHeld(held(state, shown));
        if (!request.getSelector().isEmpty()) {
            head.setSelector(request.getSelector());
        }
        return new ListMessage(
                head.build(),
                LookupResponse.INSTANCES_FIELD_NUMBER,
                request.hasAt() ? ListElements.ofPast(shown) : ListElements.of(shown));
    }

    /** Returns the instances that the request names, whatever their status is. */
    static List<InstanceRecord> asked(RegistryState state, LookupRequest request) {
        return asked(
                state.catalog().service(ServiceName.of(request.getNamespace(), request.getService())), request.getId());
    }

    /** Returns the instance with this id, or all instances of the service in order if the id is empty. */
    static List<InstanceRecord> asked(@Nullable ServiceEntry service, String id) {
        if (service == null) {
            return List.of();
        }
        if (id.isEmpty()) {
            return service.instances();
        }
        InstanceRecord one = service.instance(id);
        return one == null ? List.of() : List.of(one);
    }

    /** The number of listed instances whose lease has expired but is held by the expiry budget. */
    static int held(RegistryState state, ServiceEntry service) {
        return held(state, service.unordered());
    }

    /** The number of these instances whose lease has expired, but which the expiry budget keeps listed. */
    static int held(RegistryState state, Iterable<InstanceRecord> instances) {
        int held = 0;
        if (state.leases().heldCount() > 0) {
            for (InstanceRecord instance : instances) {
                held += state.isHeld(instance) ? 1 : 0;
            }
        }
        return held;
    }
}
