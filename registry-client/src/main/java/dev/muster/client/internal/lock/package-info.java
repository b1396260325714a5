// SPDX-License-Identifier: Apache-2.0
/**
 * Locks and elections. A lock is a registration under a lease of its own. Start with {@code LockAttempt} and {@code HeldLock}.
 */
@NullMarked
package dev.muster.client.internal.lock;

import org.jspecify.annotations.NullMarked;
