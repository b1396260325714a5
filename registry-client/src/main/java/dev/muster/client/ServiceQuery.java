// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.util.Objects;
import java.util.Optional;

/**
 * A query for a list of services. Immutable: each method that takes a value returns a modified copy.
 *
 * @param namespace the namespace to list; empty for all
 * @param consistency how current the list must be
 * @param moment the moment in the past to read; empty for the current state
 * @param selector the conditions for the metadata of the instances; empty for none
 */
public record ServiceQuery(String namespace, Consistency consistency, Optional<Moment> moment, String selector) {
    /** Checks for nulls. */
    public ServiceQuery {
        Objects.requireNonNull(namespace, "namespace");
        Objects.requireNonNull(consistency, "consistency");
        Objects.requireNonNull(moment, "moment");
        Objects.requireNonNull(selector, "selector");
    }

    /** Selects the services of all namespaces, linearizable. */
    public static ServiceQuery all() {
        return new ServiceQuery("", Consistency.LINEARIZABLE, Optional.empty(), "");
    }

    /** Returns a copy for one namespace. */
    public ServiceQuery namespace(String newNamespace) {
        return new ServiceQuery(newNamespace, consistency, moment, selector);
    }

    /** Returns a copy with another consistency. */
    public ServiceQuery consistency(Consistency newConsistency) {
        return new ServiceQuery(namespace, newConsistency, moment, selector);
    }

    /** Returns a copy that reads the state at a moment in the past. */
    public ServiceQuery at(Moment newMoment) {
        return new ServiceQuery(
                namespace, consistency, Optional.of(Objects.requireNonNull(newMoment, "moment")), selector);
    }

    /**
     * Returns a copy that lists only services with an instance that {@linkplain LookupQuery#selector this selector} matches, and counts
     * only those instances.
     */
    public ServiceQuery selector(String newSelector) {
        return new ServiceQuery(namespace, consistency, moment, newSelector);
    }
}
