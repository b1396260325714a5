// SPDX-License-Identifier: Apache-2.0
/**
 * Services, hosts and their losses for operators, derived on demand from the state and the events. Start with
 * {@link Fleet}.
 *
 * <p>For the fleet calls (docs/reference/fleet.md), {@code server.fleet.Fleet#read} combines one state with the events up to that
 * state. {@code LossTracker} derives the lost instances from those events, and {@code ReplacementMatcher} pairs lost instances with new
 * ones. {@code OutageChanges} keeps the last loss of each dead service in the state.
 *
 * <h2>Losses are derived from events on demand</h2>
 *
 * <p>Writes and idle nodes pay nothing, and the fleet calls (docs/reference/fleet.md) work at each feature level and
 * without a majority. An acknowledgement is an event, so all operators see it. Plain {@code muster services ls} omits
 * dead services: scripts take each row for a registered one.
 *
 * <p>Rejected: storing all losses in the state (each write would pay for it; the state keeps only the last loss of a dead
 * service, because that one must outlast the events); tombstones (they have no time, cause or host).
 *
 * <h2>Search</h2>
 *
 * <p>The search of the console ({@code Search}) lists the services that match, with the first three instances that it
 * has found in each. {@code orders/7f3a} finds a part of an id within a service, and an endpoint also finds the losses
 * of its host.
 */
@NullMarked
package dev.muster.server.fleet;

import org.jspecify.annotations.NullMarked;
