// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The result of a lookup. Immutable.
 *
 * @param position the position of the state that was read
 * @param age how old that state may be: zero for a linearizable read, {@link java.time.temporal.ChronoUnit#FOREVER} if
 *     unknown
 * @param instances the instances, ordered by id
 * @param known whether the service has any instance, serving or not
 * @param notServing count of instances that were omitted because they do not serve
 * @param held count of returned instances whose lease has expired but which the expiry budget of the service keeps
 *     listed
 */
public record LookupResult(
        Position position, Duration age, List<ServiceInstance> instances, boolean known, int notServing, int held) {
    /** Copies the list. */
    public LookupResult {
        instances = List.copyOf(instances);
    }

    /** Returns the {@link #age}; empty if it is unknown. */
    public Optional<Duration> knownAge() {
        return AgeConverter.known(age);
    }
}
