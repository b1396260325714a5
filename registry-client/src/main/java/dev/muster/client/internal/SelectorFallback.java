// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal;

import dev.muster.client.InstanceStatus;
import dev.muster.client.LookupQuery;
import dev.muster.client.LookupResult;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.client.internal.loop.Futures;
import dev.muster.selector.MetadataSelector;
import dev.muster.v1.ListServicesResponse;
import dev.muster.v1.ServiceSummary;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Applies a selector on the client side, when a node's answer does not confirm that the node has applied it. Immutable. */
final class SelectorFallback {
    private final MetadataSelector selector;

    /** Parses the selector. Throws a {@link MusterException} if it is invalid, as a node that supports selectors does. */
    SelectorFallback(String selector) {
        try {
            this.selector = MetadataSelector.parse(selector);
        } catch (MetadataSelector.InvalidException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the fallback for a lookup with a selector. */
    static SelectorFallback of(LookupQuery query) {
        if (!query.id().isEmpty()) {
            throw refused("none together with an id");
        }
        return new SelectorFallback(query.selector());
    }

    /**
     * Returns the error for a selector in a call that does not support one. The client has to refuse such a call itself, because an older
     * node would ignore the selector.
     */
    static MusterException refused(String expected) {
        return invalid("selector: given (expected: " + expected + ")");
    }

    private static MusterException invalid(String detail) {
        return new MusterException(MusterException.Reason.INVALID, MusterException.Fate.NOT_APPLIED, detail);
    }

    Optional<String> warning() {
        return selector.warning();
    }

    /**
     * Whether the selector may have caused the failure, so that the call may succeed without it. Nodes of release 0.5.0 refuse
     * conditions on version and zone.
     */
    boolean mayHaveCaused(Throwable failure) {
        return selector.usesFields() && Futures.hasReason(failure, MusterException.Reason.INVALID);
    }

    /**
     * Applies the selector to a result that has all instances of a service. The count of held instances in the new result is only an
     * upper bound, because a node says how many instances are held, but not which ones.
     */
    LookupResult select(LookupResult all, boolean withNotServing) {
        List<ServiceInstance> selected = all.instances().stream()
                .filter(instance -> selector.matches(instance.metadata(), instance.version(), instance.zone()))
                .toList();
        List<ServiceInstance> shown = selected.stream()
                .filter(instance -> withNotServing || instance.status() == InstanceStatus.UP)
                .toList();
        return new LookupResult(
                all.position(),
                all.age(),
                shown,
                all.known(),
                selected.size() - shown.size(),
                Math.min(all.held(), shown.size()));
    }

    /** Selects from a page of services. {@code lookup} returns all instances of a service. */
    ListServicesResponse select(ListServicesResponse page, Function<ServiceSummary, LookupResult> lookup) {
        ListServicesResponse.Builder selected = page.toBuilder().clearServices();
        for (ServiceSummary service : page.getServicesList()) {
            LookupResult result = select(lookup.apply(service), true);
            if (!result.instances().isEmpty()) {
                selected.addServices(service.toBuilder()
                        .setInstances(result.instances().size())
                        .setServing((int) result.instances().stream()
                                .filter(instance -> instance.status() == InstanceStatus.UP)
                                .count())
                        .setHeld(result.held()));
            }
        }
        return selected.build();
    }
}
