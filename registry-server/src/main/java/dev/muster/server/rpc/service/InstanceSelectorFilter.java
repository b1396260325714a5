// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.core.Rejection;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.selector.MetadataSelector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Filters instances of the catalog by the selector of a request. If consecutive instances share their metadata, only
 * the first is parsed and tested. That does not apply to a selector that tests fields of the instance, because fields
 * such as the zone may differ. Confined to one thread.
 */
final class InstanceSelectorFilter {
    private final MetadataSelector selector;
    private @Nullable InstanceRecord previous;
    private boolean previousMatches;

    /** Throws a {@link Rejection} if the selector is invalid. */
    InstanceSelectorFilter(String selector) {
        this.selector = parse(selector);
    }

    /** Throws a {@link Rejection} if the selector is invalid. */
    static MetadataSelector parse(String selector) {
        try {
            return MetadataSelector.parse(selector);
        } catch (MetadataSelector.InvalidException e) {
            throw Rejection.invalid("selector", selector, e.expected());
        }
    }

    List<InstanceRecord> of(List<InstanceRecord> instances) {
        return selector.selectsAll()
                ? instances
                : instances.stream().filter(this::includes).toList();
    }

    boolean includes(InstanceRecord instance) {
        if (selector.selectsAll()) {
            return true;
        }
        if (previous == null || selector.usesFields() || !instance.sharesMetadataWith(previous)) {
            previousMatches = selector.matches(instance.toInstance());
            previous = instance;
        }
        return previousMatches;
    }
}
