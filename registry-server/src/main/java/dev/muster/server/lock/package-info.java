// SPDX-License-Identifier: Apache-2.0
/**
 * What only the leader knows about locks: who waits, and how much time a holder has left. Start with {@link
 * dev.muster.server.lock.LockTable}; {@code LockQueue} makes the decisions.
 */
@NullMarked
package dev.muster.server.lock;

import org.jspecify.annotations.NullMarked;
