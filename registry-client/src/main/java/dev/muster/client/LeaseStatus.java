// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Duration;

/**
 * A lease of any caller. Immutable.
 *
 * @param id its id, which is the revision that has granted it
 * @param ttl the time for which a renewal extends the lease
 * @param principal the authenticated principal that owns it; empty if anyone may use it
 * @param session the session that it belongs to; 0 for none
 * @param clientName the name of the client of that session; empty for none
 * @param held whether it has expired, and the expiry budget keeps it
 * @param instances the number of instances under it
 * @param example one of them, as {@code NAMESPACE/SERVICE/ID}; empty if there is none
 */
public record LeaseStatus(
        long id,
        Duration ttl,
        String principal,
        long session,
        String clientName,
        boolean held,
        int instances,
        String example) {}
