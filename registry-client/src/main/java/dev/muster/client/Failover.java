// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Duration;

/**
 * How leadership passed from one node to another, measured by the new leader on its monotonic clock. Immutable.
 *
 * @param oldLeader the previous leader
 * @param oldTerm the term of the previous leader; the terms in between had no leader
 * @param silence the time from the last contact with the previous leader, accurate to 50 ms, until the new one led;
 *     zero if there was contact until the end, or the previous leader was this node
 * @param election the part of that time that the election took; zero if too short to measure
 * @param leases the number of leases that the new leader extended to their full ttl
 */
public record Failover(String oldLeader, long oldTerm, Duration silence, Duration election, int leases) {}
