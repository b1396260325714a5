// SPDX-License-Identifier: Apache-2.0
/**
 * The gRPC implementation of the client. One thread, the {@link dev.muster.client.internal.EventLoop}, owns all mutable state of
 * a client. Other threads read immutable values from volatile fields. Not for use by applications. Start with {@link
 * dev.muster.client.internal.GrpcClient}.
 *
 * <p><b>Sessions.</b> All writes, keep-alives and linearizable lookups use the stream of a {@link
 * dev.muster.client.internal.Session}:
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
 * is lost. {@code MaintainedRegistration} then registers its instance again. {@code HomeCluster} decides when the session
 * and the views move to another cluster.
 *
 * <p><b>Views and events</b> have a stream each, {@code WatchStream} and {@code EventFeed}, which continue at another node.
 * Everything else is a call of {@code UnaryCalls}.
 */
@NullMarked
package dev.muster.client.internal;

import org.jspecify.annotations.NullMarked;
