// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.history;

/**
 * An answer that shows to which cluster a client belongs: a list of a view, a write of its session, or a lock. Immutable.
 *
 * @param client the client
 * @param what the kind of the answer
 * @param epoch the cluster that has answered, counted as in {@link Listing}
 * @param span the client received the answer within this time
 */
public record Sighting(String client, String what, int epoch, Span span) {}
