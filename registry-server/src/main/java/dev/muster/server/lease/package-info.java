// SPDX-License-Identifier: Apache-2.0
/**
 * Lease expiry on the leader: deadlines, keep-alives and the commands that expire leases. Keep-alives are kept in the
 * memory of the leader and are not written to the Raft log; expiries are commands in the log. Start here: {@link
 * dev.muster.server.lease.LeaseReaper}.
 *
 * <h2>Delayed expiries</h2>
 *
 * <p>A new leader delays lease expiry while sessions reconnect ({@code SessionReconnectTracker}). With 10,000 sessions
 * missing, the grace period is 50 s: 5 ms for each missing session, or none if fewer than 100 are missing. Once 100
 * sessions have reconnected, the delay lasts as long as the latest 100 reconnects fall within a sliding window. That
 * window is the longest of the grace period, 5 s, and half the time from the election to the first of those reconnects.
 * The delay ends after 2 minutes at most. {@code ReconnectStormExpiryDelay} also delays expiries after the loss of a follower, and
 * while many sessions renew late.
 *
 * <p>After a restart of a majority (docs/reference/outages.md#when-a-majority-restarts), {@code RestartWait} postpones
 * the expiry of each absent lease. {@code MajorityRestartDetector} detects that case: a restarted node tells the members which
 * terms began while it was away, and a majority has missed the same term. These notices also carry the rest of the wait
 * and the absent leases. They are pings of the Raft port, so the log and the feature level do not change.
 *
 * <h2>Crash detection</h2>
 *
 * <ol>
 *   <li>At the node that has the client's connection, {@code ConnectionCloseObserver} knows which side has closed it, and
 *       {@code DisconnectReporter} tells the leader.
 *   <li>{@code CrashDetector} waits for the grace. If the session has no stream then, it submits
 *       {@code SuspectSession}.
 *   <li>{@code SuspicionChanges} marks the instances in {@code Instance.overrides}, so that readers, snapshots and the
 *       next leader need nothing else. {@code SuspicionChanges#liftExcess} keeps the limit of one half
 *       (docs/reference/crash-detection.md) after every operation.
 *   <li>Any leader that has a stream of a suspected session submits {@code ClearSuspicion}.
 * </ol>
 *
 * <p>Removing instances at the moment of the close would be faster, but each restart of a proxy would then empty the
 * lists.
 *
 * <h2>The leader checks leases on a tick</h2>
 *
 * <p>It sleeps only while no lease exists. With a timer for the next deadline, it could not tell for how long its
 * process was suspended.
 */
@NullMarked
package dev.muster.server.lease;

import org.jspecify.annotations.NullMarked;
