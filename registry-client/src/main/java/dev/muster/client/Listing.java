// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The data that the registry adds to a listed instance. Immutable.
 *
 * @param lease the lease of the instance; 0 for none, then it stays listed until it is deregistered
 * @param incarnation the number of this registration, unique for its key. It fences off older processes of the same
 *     instance
 * @param createRevision the revision of the registration
 * @param modifyRevision the revision of the last change
 * @param registeredAt when the registration was first accepted, according to the leader's clock
 * @param statusWithoutMaintenance the status that {@linkplain MaintenanceAdmin maintenance} hides; null if none covers the instance
 */
public record Listing(
        long lease,
        long incarnation,
        long createRevision,
        long modifyRevision,
        Instant registeredAt,
        @Nullable InstanceStatus statusWithoutMaintenance) {
    /** The value for an instance that was not read from a registry. */
    public static final Listing NONE = new Listing(0, 0, 0, 0, Instant.EPOCH);

    /** Creates the data of an instance that is not in maintenance. */
    public Listing(long lease, long incarnation, long createRevision, long modifyRevision, Instant registeredAt) {
        this(lease, incarnation, createRevision, modifyRevision, registeredAt, null);
    }

    /** Whether {@linkplain MaintenanceAdmin maintenance} covers the instance, so that its status is {@code DRAINING}. */
    public boolean inMaintenance() {
        return statusWithoutMaintenance != null;
    }
}
