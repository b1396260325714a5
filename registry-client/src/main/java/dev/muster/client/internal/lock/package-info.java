// SPDX-License-Identifier: Apache-2.0
/**
 * Locks and elections, by the service {@code Locks} of the nodes. {@code QueuedAttempt} waits for a lock, and {@code HeldLock} holds it.
 *
 * <p>A free lock takes one call, and its release another one. They go to the leader once an answer has named it, if the
 * client can reach it.
 *
 * <p>A wait consists of calls of a third of the ttl, 1 to 5 s, that keep the place in the queue. If a node does not answer at the end of
 * one, the wait continues at the next node. The answer to the last call can take up to 3 s beyond the wait. Beyond 32 waits, a client
 * opens further connections, so that waits never delay its other calls. A caller that gives up sends a release for its contender id in
 * the background, so a grant that was under way does not block the lock.
 *
 * <p>The holder renews the lock six times in a ttl, and at least every 2.5 s. It counts on the lock for the time in the
 * answer, less a third of the ttl, from the moment at which it sent the request.
 *
 * <p>Requests are hedged: 100 to 500 ms after an answer is due, the client also asks the next node, and the first answer counts. While no
 * node can be reached, all requests of a client wait for one shared attempt to reconnect.
 *
 * <p>A lock belongs to the cluster that has granted it. The client believes a refusal only from a node of that cluster,
 * and gives back a lock of a cluster that it knows as replaced. It loses its locks when it learns of a successor, or
 * when all nodes belong to another cluster.
 */
@NullMarked
package dev.muster.client.internal.lock;

import org.jspecify.annotations.NullMarked;
