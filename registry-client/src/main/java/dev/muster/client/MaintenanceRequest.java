// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A start of maintenance with its conditions, for {@link MaintenanceAdmin#start(MaintenanceRequest)}. Immutable.
 */
public final class MaintenanceRequest {

    private static final Duration SHORTEST = Duration.ofSeconds(1);
    private static final Duration LONGEST = Duration.ofDays(366);

    private final MaintenanceScope scope;
    private final List<String> aliases;
    private final String reason;
    private final Optional<Duration> duration;
    private final int keep;
    private final List<String> mayEmpty;
    private final Duration maxWait;
    private final boolean confirmed;
    private final boolean exclusive;

    private MaintenanceRequest(
            MaintenanceScope scope,
            List<String> aliases,
            String reason,
            Optional<Duration> duration,
            int keep,
            List<String> mayEmpty,
            Duration maxWait,
            boolean confirmed,
            boolean exclusive) {
        this.scope = scope;
        this.aliases = aliases;
        this.reason = reason;
        this.duration = duration;
        this.keep = keep;
        this.mayEmpty = mayEmpty;
        this.maxWait = maxWait;
        this.confirmed = confirmed;
        this.exclusive = exclusive;
    }

    /** Returns a request without a reason, an end or a condition. */
    public static MaintenanceRequest of(MaintenanceScope scope) {
        return new MaintenanceRequest(
                Objects.requireNonNull(scope, "scope"),
                List.of(),
                "",
                Optional.empty(),
                0,
                List.of(),
                Duration.ZERO,
                false,
                false);
    }

    /** Returns what it covers. */
    public MaintenanceScope scope() {
        return scope;
    }

    /** Also covers up to 15 further names of the host. The end for any name ends all of them. */
    public MaintenanceRequest aliases(List<String> names) {
        return new MaintenanceRequest(
                scope, List.copyOf(names), reason, duration, keep, mayEmpty, maxWait, confirmed, exclusive);
    }

    /** Returns the further names of the host. */
    public List<String> aliases() {
        return aliases;
    }

    /** Sets a text for people, of up to 256 characters. */
    public MaintenanceRequest reason(String text) {
        return new MaintenanceRequest(
                scope,
                aliases,
                Objects.requireNonNull(text, "reason"),
                duration,
                keep,
                mayEmpty,
                maxWait,
                confirmed,
                exclusive);
    }

    /** Returns the text for people. */
    public String reason() {
        return reason;
    }

    /**
     * Lets the leader end the maintenance this long after its start.
     *
     * @throws IllegalArgumentException if the duration is not between 1 s and 366 days
     */
    public MaintenanceRequest duration(Duration length) {
        if (Objects.requireNonNull(length, "duration").compareTo(SHORTEST) < 0 || length.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException("duration: " + length + " (expected: 1 s to 366 days)");
        }
        return new MaintenanceRequest(
                scope, aliases, reason, Optional.of(length), keep, mayEmpty, maxWait, confirmed, exclusive);
    }

    /** Returns the duration; empty if the maintenance lasts until a caller ends it. */
    public Optional<Duration> duration() {
        return duration;
    }

    /**
     * Starts only if each service that loses a serving instance keeps this many. Instances that are held, have the weight 0, or are
     * covered by other maintenance do not count.
     *
     * @throws IllegalArgumentException if the number is below 1
     */
    public MaintenanceRequest keep(int instances) {
        if (instances < 1) {
            throw new IllegalArgumentException("keep: " + instances + " (expected: at least 1)");
        }
        return new MaintenanceRequest(
                scope, aliases, reason, duration, instances, mayEmpty, maxWait, confirmed, exclusive);
    }

    /** Returns how many serving instances each service has to keep; 0 without a condition. */
    public int keep() {
        return keep;
    }

    /** Exempts up to 100 services, each as {@code namespace/service}, from {@link #keep(int)}. */
    public MaintenanceRequest mayEmpty(List<String> services) {
        return new MaintenanceRequest(
                scope, aliases, reason, duration, keep, List.copyOf(services), maxWait, confirmed, exclusive);
    }

    /** Returns the services that are exempt from the condition. */
    public List<String> mayEmpty() {
        return mayEmpty;
    }

    /**
     * Waits up to this time until the conditions hold, also through outages of the registry.
     *
     * @throws IllegalArgumentException if the time is negative or above 366 days
     */
    public MaintenanceRequest maxWait(Duration limit) {
        if (Objects.requireNonNull(limit, "maxWait").isNegative() || limit.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException("maxWait: " + limit + " (expected: 0 to 366 days)");
        }
        return new MaintenanceRequest(scope, aliases, reason, duration, keep, mayEmpty, limit, confirmed, exclusive);
    }

    /** Returns the longest time to wait. */
    public Duration maxWait() {
        return maxWait;
    }

    /**
     * Sets whether an operator accepts that the maintenance leaves services without a serving instance, so that these services raise no
     * alert. The conditions of the request, such as {@link #keep(int)}, still apply.
     */
    public MaintenanceRequest confirmed(boolean accepted) {
        return new MaintenanceRequest(scope, aliases, reason, duration, keep, mayEmpty, maxWait, accepted, exclusive);
    }

    /** Returns whether an operator accepts services without a serving instance. */
    public boolean confirmed() {
        return confirmed;
    }

    /**
     * Sets whether the start fails if it would replace running maintenance that has another reason text. Repeating a start with the same
     * reason text succeeds.
     */
    public MaintenanceRequest exclusive(boolean required) {
        return new MaintenanceRequest(scope, aliases, reason, duration, keep, mayEmpty, maxWait, confirmed, required);
    }

    /** Returns whether maintenance of the same scope with another reason is a conflict. */
    public boolean exclusive() {
        return exclusive;
    }
}
