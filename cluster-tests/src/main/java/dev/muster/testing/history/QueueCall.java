// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.history;

import java.time.Duration;

/**
 * One request {@code Locks/Acquire} that a client has sent. Immutable.
 *
 * @param client the client
 * @param lock the name of the lock
 * @param contender the text that all requests of one acquisition have
 * @param span from its sending to its end
 * @param maxWait how long the leader was to wait
 * @param refused whether it has ended with {@code CONFLICT}
 */
public record QueueCall(String client, String lock, String contender, Span span, Duration maxWait, boolean refused) {}
