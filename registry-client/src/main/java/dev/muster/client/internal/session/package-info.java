// SPDX-License-Identifier: Apache-2.0
/**
 * The session: all its writes, keep-alives and linearizable lookups use one stream. Start with {@link
 * dev.muster.client.internal.session.ClientSession}.
 *
 * <pre>
 * IDLE --- a write ---> CONNECTING --- hello ---> OPEN
 *                           ^                      |
 *                           |                the stream ends
 *                         pause                    |
 *                           |                      v
 *                           +---------------- BACKING_OFF
 * </pre>
 *
 * <p>{@code SessionRequests} has the requests and matches the answers, {@code WriteWindow} sends unanswered writes again on the
 * next stream, {@code SessionLease} knows until when the session certainly exists, and {@code StreamFailures} decides whether it
 * is lost.
 */
@NullMarked
package dev.muster.client.internal.session;

import org.jspecify.annotations.NullMarked;
