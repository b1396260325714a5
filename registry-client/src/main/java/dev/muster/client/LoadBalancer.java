// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * Selects an instance of a service for each request, at random and in proportion to the weights.
 *
 * <pre>{@code
 * LoadBalancer payments = LoadBalancer.of(muster.view("payments"), "eu-1");
 *
 * ServiceInstance instance = payments.choose().orElseThrow();
 * try {
 *     return call(instance.endpoint("http"));
 * } catch (ConnectException e) {
 *     payments.avoid(instance);   // try again with the next choice
 * }
 * }</pre>
 *
 * <p>To leave instances out, pass a {@linkplain ServiceView#select(String) view with a selector}.
 *
 * <p>With a zone, it selects instances of other zones only if the zone has none left. Create one balancer for each service,
 * and keep it. Thread-safe; a choice takes no lock.
 */
public final class LoadBalancer {
    /** How long an instance is avoided. The lease of a killed process has usually expired by then. */
    static final Duration AVOIDANCE = Duration.ofSeconds(10);

    private final Supplier<List<ServiceInstance>> serving;
    private final String zone;
    private final LongSupplier clockNanos;
    /** Returns a random number below its argument. */
    private final LongUnaryOperator random;

    /** The avoided registrations, and when each was reported. Guarded by this object. */
    private final Map<Incarnation, Long> avoided = new HashMap<>();

    private volatile Candidates candidates = Candidates.NONE;

    private record Incarnation(InstanceKey key, long number) {
        static Incarnation of(ServiceInstance instance) {
            return new Incarnation(instance.key(), instance.listing().incarnation());
        }
    }

    LoadBalancer(
            Supplier<List<ServiceInstance>> serving, String zone, LongSupplier clockNanos, LongUnaryOperator random) {
        this.serving = serving;
        this.zone = Objects.requireNonNull(zone, "zone");
        this.clockNanos = clockNanos;
        this.random = random;
    }

    /** Selects from all serving instances of the view. */
    public static LoadBalancer of(ServiceView view) {
        return of(view, "");
    }

    /** Selects from the serving instances in this zone, and from all others if there are none. */
    public static LoadBalancer of(ServiceView view, String zone) {
        return new LoadBalancer(
                view::instances,
                zone,
                System::nanoTime,
                bound -> ThreadLocalRandom.current().nextLong(bound));
    }

    /**
     * Returns the instance for the next request; empty if no instance is serving. Blocks only until the first list of the
     * view has arrived.
     *
     * @throws MusterException if the first list did not arrive in time, or the registry refused the view
     */
    public Optional<ServiceInstance> choose() {
        List<ServiceInstance> all = serving.get();
        Candidates current = candidates;
        return (current.isFor(all, clockNanos.getAsLong()) ? current : select(all)).choose(random);
    }

    /**
     * Avoids an instance that refuses connections or does not answer. It is selected again after 10 s, when its process has
     * registered again, or when no other instance is left.
     */
    public synchronized void avoid(ServiceInstance instance) {
        avoided.put(Incarnation.of(instance), clockNanos.getAsLong());
        candidates = Candidates.NONE;
    }

    private synchronized Candidates select(List<ServiceInstance> all) {
        long now = clockNanos.getAsLong();
        avoided.values().removeIf(since -> now - since >= AVOIDANCE.toNanos());
        List<ServiceInstance> weighted =
                all.stream().filter(instance -> instance.weight() > 0).toList();
        List<ServiceInstance> usable = weighted.stream()
                .filter(instance -> !avoided.containsKey(Incarnation.of(instance)))
                .toList();
        List<ServiceInstance> near =
                usable.stream().filter(instance -> instance.zone().equals(zone)).toList();
        List<ServiceInstance> selected = zone.isEmpty() || near.isEmpty() ? usable : near;
        long oldest =
                avoided.values().stream().mapToLong(since -> now - since).max().orElse(0);
        candidates = new Candidates(
                all, selected.isEmpty() ? weighted : selected, !avoided.isEmpty(), now + AVOIDANCE.toNanos() - oldest);
        return candidates;
    }

    /** The instances to select from, prepared for a binary search by weight. */
    private static final class Candidates {
        static final Candidates NONE = new Candidates(new ArrayList<>(), List.of(), false, 0);

        private final List<ServiceInstance> source;
        private final List<ServiceInstance> instances;
        private final long[] weightUpTo;
        private final boolean expires;
        private final long expiry;

        Candidates(List<ServiceInstance> source, List<ServiceInstance> instances, boolean expires, long expiry) {
            this.source = source;
            this.instances = instances;
            this.expires = expires;
            this.expiry = expiry;
            this.weightUpTo = new long[instances.size()];
            long sum = 0;
            for (int i = 0; i < weightUpTo.length; i++) {
                sum += instances.get(i).weight();
                weightUpTo[i] = sum;
            }
        }

        // Justification: a view creates a new list for each change, and comparing two long lists takes long.
        @SuppressWarnings("ReferenceEquality")
        boolean isFor(List<ServiceInstance> current, long now) {
            return source == current && !(expires && now - expiry >= 0);
        }

        Optional<ServiceInstance> choose(LongUnaryOperator random) {
            if (instances.isEmpty()) {
                return Optional.empty();
            }
            long point = random.applyAsLong(weightUpTo[weightUpTo.length - 1]) + 1;
            int found = Arrays.binarySearch(weightUpTo, point);
            return Optional.of(instances.get(found < 0 ? -found - 1 : found));
        }
    }
}
