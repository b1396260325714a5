// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * A query for instances of a service. Immutable: each method that takes a value returns a modified copy.
 *
 * @param namespace the namespace of the service; empty for the client's default namespace
 * @param service the name of the service
 * @param id the id of a single instance; empty for all
 * @param notServing whether the result includes instances that do not serve
 * @param consistency how current the result must be
 * @param minRevision the minimum revision of the result, for example that of an earlier write; 0 for any
 * @param moment the moment in the past to read; empty for the current state
 * @param timeout how long to wait for the answer; empty for the request timeout of the client
 * @param selector the conditions for the metadata of the instances; empty for none
 */
public record LookupQuery(
        String namespace,
        String service,
        String id,
        boolean notServing,
        Consistency consistency,
        long minRevision,
        Optional<Moment> moment,
        Optional<Duration> timeout,
        String selector) {
    /** Checks for nulls. */
    public LookupQuery {
        Objects.requireNonNull(namespace, "namespace");
        Objects.requireNonNull(service, "service");
        Objects.requireNonNull(id, "id");
        Objects.requireNonNull(consistency, "consistency");
        Objects.requireNonNull(moment, "moment");
        Objects.requireNonNull(timeout, "timeout");
        Objects.requireNonNull(selector, "selector");
    }

    /** Selects all serving instances of a service in the client's default namespace, linearizable. */
    public static LookupQuery of(String service) {
        return new LookupQuery(
                "", service, "", false, Consistency.LINEARIZABLE, 0, Optional.empty(), Optional.empty(), "");
    }

    /** Returns a copy for another namespace. */
    public LookupQuery namespace(String newNamespace) {
        return new LookupQuery(
                newNamespace, service, id, notServing, consistency, minRevision, moment, timeout, selector);
    }

    /** Returns a copy that selects only the instance with this id. */
    public LookupQuery id(String newId) {
        return new LookupQuery(
                namespace, service, newId, notServing, consistency, minRevision, moment, timeout, selector);
    }

    /**
     * Returns a copy that selects only instances whose metadata meets all conditions, such as {@code env=prod,!canary}. A condition is
     * {@code KEY=VALUE}, {@code KEY!=VALUE} (also if the key is missing), {@code KEY} (present) or {@code !KEY} (missing). Inside a key
     * or value, a backslash precedes each comma, equals sign, exclamation mark, space and backslash. {@code version==VALUE},
     * {@code version!==VALUE}, {@code zone==VALUE} and {@code zone!==VALUE} test those fields of an instance.
     *
     * <p>The lookup fails with {@link MusterException.Reason#INVALID} if the selector is invalid, or if the query has an id.
     */
    public LookupQuery selector(String newSelector) {
        return new LookupQuery(
                namespace, service, id, notServing, consistency, minRevision, moment, timeout, newSelector);
    }

    /** Returns a copy that also selects instances that do not serve. */
    public LookupQuery withNotServing() {
        return new LookupQuery(namespace, service, id, true, consistency, minRevision, moment, timeout, selector);
    }

    /** Returns a copy with another consistency. */
    public LookupQuery consistency(Consistency newConsistency) {
        return new LookupQuery(
                namespace, service, id, notServing, newConsistency, minRevision, moment, timeout, selector);
    }

    /** Returns a copy that waits for at least this revision. */
    public LookupQuery minRevision(long newMinRevision) {
        return new LookupQuery(
                namespace, service, id, notServing, consistency, newMinRevision, moment, timeout, selector);
    }

    /**
     * Returns a copy that reads the state at a moment in the past. The registry refuses it with
     * {@link MusterException.Reason#NOT_RETAINED} if it no longer stores the events of that moment.
     */
    public LookupQuery at(Moment newMoment) {
        Objects.requireNonNull(newMoment, "moment");
        return new LookupQuery(
                namespace,
                service,
                id,
                notServing,
                consistency,
                minRevision,
                Optional.of(newMoment),
                timeout,
                selector);
    }

    /**
     * Returns a copy that waits at most this long for the answer. The request timeout of the client still applies if it is
     * shorter.
     */
    public LookupQuery timeout(Duration newTimeout) {
        Objects.requireNonNull(newTimeout, "timeout");
        return new LookupQuery(
                namespace,
                service,
                id,
                notServing,
                consistency,
                minRevision,
                moment,
                Optional.of(newTimeout),
                selector);
    }
}
