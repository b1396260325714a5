// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.history;

/**
 * One incarnation of an instance or a lock, as the committed log had it. Immutable.
 *
 * @param key the name of the lock, or the service and the id of the instance
 * @param epoch 0 for the first cluster, 1 for the first restore, and so on
 * @param token the fencing token that belongs to the incarnation
 * @param span when it was listed; a restore does not end it, because the replaced cluster keeps it
 * @param removed whether an operator has asked to remove it
 */
public record Listing(String key, int epoch, long token, Span span, boolean removed) {}
