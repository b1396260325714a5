// SPDX-License-Identifier: Apache-2.0
/**
 * The connections of a client. {@code NodePool} opens those that the router selects, {@code Discovery} finds more
 * nodes, and {@code HomeCluster} decides when the client moves to another cluster. {@code UnaryCalls} and
 * {@code NodeStream} carry the calls.
 *
 * <h2>Retries of direct writes</h2>
 *
 * <p>{@code IdempotencyKeyGenerator} creates idempotency keys. It takes the position that a key contains (an epoch and a revision) from the
 * responses to earlier writes, or from a node's status. {@code WriteAttempts} remembers whether an attempt may have
 * been executed. That matters when the registry refuses a key as too old, with NOT_RETAINED. If an attempt may have been executed, the
 * write fails with UNKNOWN_OUTCOME; otherwise {@code DirectWrites} begins again with a new key.
 *
 * <h2>A client follows only a proven successor</h2>
 *
 * <p>After a disaster some endpoints stay dead, and one that answers may be an empty cluster, the old site or another installation. So
 * {@code HomeCluster} requires proof that a cluster is the successor of the client's cluster. The proof is in the {@code RESTORED}
 * events, which all releases write. Revisit this design if clients have to follow restores whose events are no longer in the backup.
 *
 * <p>Rejected alternatives: following any higher epoch (another installation may have one); following a majority of the endpoints (a lost
 * site is half of them); recording the ancestors in the replicated state (needs a feature level, which a backup may not have).
 */
@NullMarked
package dev.muster.client.internal.connection;

import org.jspecify.annotations.NullMarked;
