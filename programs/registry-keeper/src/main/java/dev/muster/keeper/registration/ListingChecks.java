// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.registration;

import dev.muster.client.Endpoint;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Asks the registry whether it lists an instance in the desired state. Never blocks. Confined to the keeper's event
 * loop.
 */
final class ListingChecks {
    private static final long REPEAT_NANOS = Duration.ofMillis(200).toNanos();
    private static final long VALID_NANOS = Duration.ofSeconds(1).toNanos();

    private record Answer(ServiceInstance wanted, Optional<Confirmation> confirmation, long nanos) {}

    private final MusterClient client;
    private final Map<String, CompletableFuture<Answer>> lookups = new HashMap<>();
    private final Map<String, Answer> answers = new HashMap<>();

    ListingChecks(MusterClient client) {
        this.client = client;
    }

    /**
     * Returns the confirmation from a lookup of the last second, if there is one. Starts the next lookup when it is
     * due.
     */
    Optional<Confirmation> confirmation(String unit, Registration registration, ServiceInstance wanted) {
        CompletableFuture<Answer> lookup = lookups.get(unit);
        if (lookup != null && lookup.isDone()) {
            answers.put(unit, lookup.join());
        }
        Optional<Answer> last = Optional.ofNullable(answers.get(unit))
                .filter(answer -> answer.wanted().equals(wanted));
        long age = last.map(answer -> System.nanoTime() - answer.nanos()).orElse(Long.MAX_VALUE);
        if (age > REPEAT_NANOS && (lookup == null || lookup.isDone())) {
            lookups.put(unit, lookUp(registration, wanted));
        }
        return age < VALID_NANOS ? last.orElseThrow().confirmation() : Optional.empty();
    }

    /** Discards the lookups of a unit, because earlier answers are stale after it has changed. */
    void forget(String unit) {
        var _ = lookups.remove(unit);
        answers.remove(unit);
    }

    private CompletableFuture<Answer> lookUp(Registration registration, ServiceInstance wanted) {
        InstanceKey key = wanted.key();
        return client.lookupAsync(LookupQuery.of(key.service())
                        .namespace(key.namespace())
                        .id(key.id())
                        .withNotServing())
                .thenApply(result -> result.instances().stream()
                        .filter(listed -> shows(listed, registration, wanted))
                        .map(listed -> new Confirmation(
                                listed.listing().modifyRevision(),
                                wanted.status() == InstanceStatus.UP && !listed.takesCalls()))
                        .findFirst())
                .exceptionally(noAnswer -> Optional.empty())
                .thenApply(found -> new Answer(wanted, found, System.nanoTime()));
    }

    /**
     * Whether the listed instance matches the desired one. If UP is desired, any status matches, because an operator or
     * maintenance may override it.
     */
    private static boolean shows(ServiceInstance listed, Registration registration, ServiceInstance wanted) {
        return registration.state() == Registration.State.REGISTERED
                && listed.listing().incarnation() == registration.incarnation()
                && ports(listed).equals(ports(wanted))
                && (wanted.status() == InstanceStatus.UP || listed.status() != InstanceStatus.UP);
    }

    static List<Integer> ports(ServiceInstance instance) {
        return instance.endpoints().stream().map(Endpoint::port).sorted().toList();
    }
}
