// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import com.google.common.collect.Iterables;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.v1.Status;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The newest transitions of all services. Undoing them from the current state yields each earlier state. Not thread-safe. */
final class Timeline {
    /**
     * How many of a service's newest transitions are searched for the last one of an instance. The limit suffices to find the
     * removal that belongs to a keeper's report, because a keeper reports an exit soon after it has removed the instance.
     */
    private static final int MAX_SEARCHED = 1_000;

    private final int capacity;
    private final Deque<Transition> all = new ArrayDeque<>();
    private final Map<ServiceName, Deque<Transition>> byService = new HashMap<>();
    private int weight;
    private long knownFrom;

    Timeline(int capacity) {
        this.capacity = capacity;
    }

    void add(Transition transition) {
        all.add(transition);
        byService
                .computeIfAbsent(transition.name().service(), name -> new ArrayDeque<>(2))
                .add(transition);
        weight += transition.weight();
        while (weight > capacity) {
            forgetUntil(all.getFirst().timeMillis());
        }
    }

    void forgetUntil(long millis) {
        knownFrom = Math.max(knownFrom, millis);
        while (!all.isEmpty() && all.getFirst().timeMillis() <= millis) {
            weight -= all.getFirst().weight();
            ServiceName service = all.removeFirst().name().service();
            Deque<Transition> own = Objects.requireNonNull(byService.get(service));
            own.removeFirst();
            if (own.isEmpty()) {
                byService.remove(service);
            }
        }
    }

    /** The total weight of the transitions, by which their number is limited. A typical one weighs 1, and one with long texts more. */
    int weight() {
        return weight;
    }

    /** The number of services with a transition. */
    int services() {
        return byService.size();
    }

    /** All transitions after this time are known. */
    long knownFrom() {
        return knownFrom;
    }

    Stream<Transition> oldestFirst() {
        return all.stream();
    }

    Iterable<Transition> newestFirst(ServiceName service) {
        Deque<Transition> own = byService.get(service);
        return own == null ? List.of() : own::descendingIterator;
    }

    /** Returns the last hosts, zone and version of an instance that was removed recently. */
    InstancePlacement lastProfile(InstanceName name) {
        Transition last = last(name);
        return last == null ? InstancePlacement.UNKNOWN : last.profile();
    }

    /** Returns when an instance of the service last stopped serving, if that is among its recent transitions. */
    OptionalLong lastServed(ServiceName service) {
        for (Transition transition : Iterables.limit(newestFirst(service), MAX_SEARCHED)) {
            if (transition.before() == Status.STATUS_UP) {
                return OptionalLong.of(transition.timeMillis());
            }
        }
        return OptionalLong.empty();
    }

    /** Returns the last transition of an instance, if that is a recent one. */
    @Nullable
    Transition last(InstanceName name) {
        for (Transition transition : Iterables.limit(newestFirst(name.service()), MAX_SEARCHED)) {
            if (transition.name().id().equals(name.id())) {
                return transition;
            }
        }
        return null;
    }
}
