// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Instant;
import java.util.Optional;

/**
 * The rate of a keyspace, and its effects at the time of the request. A keyspace with a rate issues only numbers below a ceiling that
 * rises with time. Immutable.
 *
 * @param perSecond how far the ceiling rises in one second
 * @param ceiling the lowest number that cannot be issued yet; it can be above the maximum
 * @param safePoint the number with which a restore would continue; empty if a restore would leave the keyspace closed
 * @param lastsUntil when the ceiling reaches the maximum; empty for more than 200 years
 * @param throttled whether callers have caught up with the ceiling
 */
public record KeyspaceRate(
        long perSecond, Key ceiling, Optional<Key> safePoint, Optional<Instant> lastsUntil, boolean throttled) {}
