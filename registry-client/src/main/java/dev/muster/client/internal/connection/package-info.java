// SPDX-License-Identifier: Apache-2.0
/**
 * The connections of a client. {@code NodePool} opens those that the router selects, {@code Discovery} finds more
 * nodes, and {@code HomeCluster} decides when the client moves to another cluster. {@code UnaryCalls} and
 * {@code NodeStream} carry the calls.
 *
 * <h2>Retries of direct writes</h2>
 *
 * <p>{@code AutomaticKeys} takes the position of a key (an epoch and a revision) from the responses to earlier writes,
 * and the feature level from a status. {@code WriteAttempts} remembers whether an attempt may have been executed. If
 * so, NOT_RETAINED becomes UNKNOWN_OUTCOME; otherwise {@code DirectWrites} begins again with a new key.
 *
 * <h2>A client follows only a proven successor</h2>
 *
 * <p>After a disaster some endpoints stay dead, and one that answers may be an empty cluster, the old site or another
 * installation. The proof is in the {@code RESTORED} events, which all releases write ({@code HomeCluster}). Revisit
 * when clients have to follow restores whose events have left the backup.
 *
 * <p>Rejected: any higher epoch (another installation may have one); a majority of the endpoints (a lost site is half
 * of them); a field in the state (needs a feature level, which a backup may not have).
 */
@NullMarked
package dev.muster.client.internal.connection;

import org.jspecify.annotations.NullMarked;
