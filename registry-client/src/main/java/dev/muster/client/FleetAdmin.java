// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Shows services and hosts together with their losses. A loss is an instance that ended within the last day without being deregistered,
 * for example by a crash, and has not returned. Results cover the services that the caller may read, except for those that represent
 * locks.
 *
 * <p>All methods block, and throw a {@link MusterException} if they fail. Thread-safe.
 */
public interface FleetAdmin {
    /** Returns the services, the worst first. Includes those that have lost all instances. An empty namespace means all. */
    Report<Service> services(String namespace, Consistency consistency);

    /** Returns the hosts of the instances and losses in a namespace, the worst first. An empty namespace means all. */
    Report<Host> hosts(String namespace, Consistency consistency);

    /**
     * Returns the losses, also acknowledged ones, the newest first. An empty argument means all, but a service without a namespace is
     * in the namespace {@code default}.
     */
    Report<Loss> losses(String namespace, String service, String host);

    /** Returns the number of known losses that are not acknowledged. An empty namespace means all. */
    int countLosses(String namespace, Consistency consistency);

    /**
     * Acknowledges losses, so that they no longer count against the health of their service and host. It is not
     * atomic, and safe to repeat after a failure.
     *
     * @param seen the position of the report with these losses; instances that have returned since, or were lost again, are skipped
     * @return the number of the given losses that were not skipped
     */
    int acknowledge(List<InstanceKey> losses, Position seen);

    /**
     * All pages of a list.
     *
     * @param <T> the type of the entries
     * @param position of the first page
     * @param entries of all pages
     * @param gap present if losses of the last day may be missing
     */
    record Report<T>(Position position, List<T> entries, Optional<Gap> gap) {}

    /**
     * A period for which a node does not know all losses.
     *
     * @param until its end
     * @param reason a text for people
     */
    record Gap(Instant until, String reason) {}

    /**
     * The overall health of a service or a host. {@link #DOWN}, {@link #DEGRADED} and {@link #HEALTHY} consider only the instances that
     * are not in maintenance.
     */
    enum Condition {
        /** No instance serves with a weight above 0. */
        DOWN,
        /** Some instances serve. Others do not, or have the weight 0, or are lost or held, or their check fails or does not run. */
        DEGRADED,
        /** All instances serve. */
        HEALTHY,
        /**
         * The service or the host is in maintenance; or all its instances are, and it has no loss that counts against its health. Reports
         * list such entries before the healthy ones.
         */
        MAINTENANCE;

        /** Returns whether something is wrong. Maintenance is planned, so it is no trouble. */
        public boolean isTrouble() {
            return this == DOWN || this == DEGRADED;
        }
    }

    /**
     * The health of a service or a host, and the counts of its instances.
     *
     * @param condition the overall health, derived from the counts
     * @param instances the registered ones
     * @param serving those that serve
     * @param held those that only the expiry budget keeps registered
     * @param lost the losses that are not acknowledged
     * @param failingChecks the instances whose check fails
     * @param idleChecks the instances whose check does not run
     * @param zeroWeight the serving instances with the weight 0
     * @param inMaintenance the instances in maintenance; they are not included in {@code held}, {@code failingChecks} or
     *     {@code idleChecks}
     */
    record Health(
            Condition condition,
            int instances,
            int serving,
            int held,
            int lost,
            int failingChecks,
            int idleChecks,
            int zeroWeight,
            int inMaintenance) {}

    /**
     * A summary of the versions or the zones that occur among some instances.
     *
     * @param mostFrequent the most frequent values, at most five
     * @param total the number of distinct values
     */
    record Names(List<String> mostFrequent, int total) {}

    /**
     * A service with instances or losses.
     *
     * @param namespace its namespace
     * @param service its name
     * @param health its instances
     * @param versions of its registered instances
     * @param zones of its registered instances
     */
    record Service(String namespace, String service, Health health, Names versions, Names zones) {}

    /**
     * A host that occurs in endpoints.
     *
     * @param host its name or address, in lower case
     * @param health its instances
     * @param services the number of services with an instance or a loss here
     * @param servicesDown how many of them are down as a whole
     * @param zones of its instances and losses
     */
    record Host(String host, Health health, int services, int servicesDown, Names zones) {}

    /**
     * A lost instance.
     *
     * @param key its name
     * @param host of its first endpoint; empty if unknown
     * @param time when it was lost
     * @param reason how it was lost
     * @param cause the same as a text for people
     * @param acknowledgedBy who has acknowledged the loss; empty while the loss counts against the health of its service
     * @param mayChange whether the caller may acknowledge it
     * @param inMaintenance whether maintenance covers the instance, so that the loss does not count; {@code acknowledgedBy} is then
     *     {@code maintenance}
     */
    record Loss(
            InstanceKey key,
            String host,
            Instant time,
            Explanation.Reason reason,
            String cause,
            Optional<String> acknowledgedBy,
            boolean mayChange,
            boolean inMaintenance) {
        /** Creates a loss outside of maintenance. */
        public Loss(
                InstanceKey key,
                String host,
                Instant time,
                Explanation.Reason reason,
                String cause,
                Optional<String> acknowledgedBy,
                boolean mayChange) {
            this(key, host, time, reason, cause, acknowledgedBy, mayChange, false);
        }
    }
}
