// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Instant;
import java.util.Optional;

/**
 * A host, a service or an instance that is out of service; see {@link MaintenanceAdmin}. Immutable.
 *
 * @param scope what it covers
 * @param reason a text for people; may be empty
 * @param actor who has started it, or changed it last
 * @param start when it began, according to the leader's clock
 * @param end when the leader ends it; empty if it lasts until a caller ends it
 */
public record Maintenance(MaintenanceScope scope, String reason, String actor, Instant start, Optional<Instant> end) {}
