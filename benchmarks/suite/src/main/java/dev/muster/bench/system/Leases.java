// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import java.time.Duration;

/** Creates leases, and renews them as the client of the system does. */
public interface Leases {
    /** Whether one connection can have several leases. */
    boolean sharesConnections();

    /**
     * Opens connections with {@code each} leases each. Returns when all leases are granted, and renews them from then
     * on.
     */
    LeaseRenewer keep(int connections, int each, Duration ttl) throws Exception;
}
