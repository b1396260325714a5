// SPDX-License-Identifier: Apache-2.0
/**
 * The gRPC implementation of the client. One thread, the {@link dev.muster.client.internal.loop.EventLoop}, owns all mutable state of
 * a client. Other threads read immutable values from volatile fields. Neither this package nor those below it are for use by
 * applications. Start with {@link dev.muster.client.internal.GrpcClient}, which connects the parts.
 *
 * <p>The packages {@code registration} and {@code keyspace} use {@code session}, and {@code lock} uses {@code view}. They, {@code
 * event} and {@code admin} reach the nodes through {@code connection}. All use {@code loop} and {@code mapping}.
 */
@NullMarked
package dev.muster.client.internal;

import org.jspecify.annotations.NullMarked;
