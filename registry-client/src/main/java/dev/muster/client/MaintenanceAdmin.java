// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Takes hosts, services and instances out of service. All readers see a covered instance as {@link InstanceStatus#DRAINING}, also if it is
 * registered later. The namespaces {@code muster} and {@code locks} and the copies of a mirror are never covered.
 *
 * <p>To start or end maintenance of a host, the caller needs {@link Permission#OPERATE}; for a service or an instance,
 * {@link Permission#REGISTER} on the service. Counts and lists cover the services that the caller may read.
 *
 * <p>All methods block, and throw a {@link MusterException} if they fail. A start or end of very many instances waits beyond the request timeout while the registry
 * works on it. Thread-safe.
 *
 * <p>{@link Listing#inMaintenance} marks a covered instance, and {@link Listing#statusWithoutMaintenance} returns the
 * status that it would have otherwise. {@link Registration#instance} keeps the status that the process has set.
 */
public interface MaintenanceAdmin {
    /**
     * Starts maintenance that lasts until {@link #end}, or replaces the reason and the end of the one with the same scope. Returns when all
     * covered instances drain. Safe to repeat, also after the fate {@code UNKNOWN}.
     *
     * @param reason a text for people, up to 256 characters
     */
    Maintenance start(MaintenanceScope scope, String reason);

    /**
     * Like {@link #start(MaintenanceScope, String)}, but the leader ends it after this time from now.
     *
     * @throws IllegalArgumentException if the duration is not between 1 s and 366 days
     */
    Maintenance start(MaintenanceScope scope, String reason, Duration duration);

    /**
     * Like {@link #start(MaintenanceScope, String)}, with conditions. The registry checks the conditions atomically with the start, so
     * they also hold if several callers start maintenance at the same time.
     *
     * @throws MusterException with the reason {@code CONFLICT} if a service would keep too few instances: after the request's
     *     {@code maxWait}, or at once if the service is {@linkplain Assessment#tooSmall too small}. Likewise if an
     *     {@linkplain MaintenanceRequest#exclusive(boolean) exclusive} request would replace maintenance that has another reason
     */
    Maintenance start(MaintenanceRequest request);

    /**
     * Ends maintenance. Returns when each instance has its own status again, unless other maintenance covers it.
     *
     * @throws MusterException with the reason {@code NOT_FOUND} if there is no maintenance with exactly this scope. A retry after the
     *     fate {@code UNKNOWN} gets that reason too, if the first call was executed
     */
    void end(MaintenanceScope scope);

    /** Returns all running maintenance, read linearizably; see {@link #list(Consistency)}. */
    default List<Entry> list() {
        return list(Consistency.LINEARIZABLE);
    }

    /** Returns all running maintenance: hosts first, then by namespace, service and id. Its pages may show different revisions. */
    List<Entry> list(Consistency consistency);

    /**
     * Returns, for each host name in maintenance, the other names (aliases) of that host that the same maintenance covers. Ending the
     * maintenance for one name ends it for all. Read linearizably.
     */
    Map<String, List<String>> aliases();

    /** Returns what {@link #start} would do now. Changes nothing. */
    Preview preview(MaintenanceScope scope);

    /**
     * Like {@link #preview}, but also considers the request's host aliases and its minimum of serving instances
     * ({@link MaintenanceRequest#keep(int)}).
     */
    Assessment assess(MaintenanceRequest request);

    /**
     * The expected result of a request.
     *
     * @param preview its effect; a service counts as emptied if it would keep fewer instances than the request demands, or none
     * @param tooSmall the first 100 emptied services for which waiting is of no use: they would keep too few instances even if all their
     *     other instances served, including those that were removed recently
     * @param otherNames up to 100 further names and addresses that clients of Eureka have sent for the host
     */
    record Assessment(Preview preview, List<String> tooSmall, List<String> otherNames) {

        /** Copies the lists. */
        public Assessment {
            tooSmall = List.copyOf(tooSmall);
            otherNames = List.copyOf(otherNames);
        }
    }

    /**
     * Running maintenance.
     *
     * @param maintenance its scope, reason and times
     * @param instances the registered instances that it covers
     * @param mayChange whether the caller may end it
     * @param phase whether its start or end is still under way
     */
    record Entry(Maintenance maintenance, int instances, boolean mayChange, Phase phase) {}

    /** The progress of maintenance. A start or an end takes time, because the registry changes many instances in steps. */
    enum Phase {
        /** Some covered instances may still serve. */
        STARTING,
        /** All covered instances drain. */
        ACTIVE,
        /** It has ended, but some instances still drain. */
        ENDING
    }

    /**
     * The effect of maintenance.
     *
     * @param instances the registered instances that the scope covers
     * @param services the number of their services
     * @param emptied the first 100 services, as {@code namespace/service}, that get calls now and would have no instance left
     * @param emptiedTotal the number of all such services
     */
    record Preview(int instances, int services, List<String> emptied, int emptiedTotal) {
        /** Copies the list. */
        public Preview {
            emptied = List.copyOf(emptied);
        }
    }
}
