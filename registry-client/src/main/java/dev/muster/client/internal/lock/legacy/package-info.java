// SPDX-License-Identifier: Apache-2.0
/**
 * Locks in a cluster below feature level 4, which has no service for them. A lock is a registration under a lease of its own.
 */
@NullMarked
package dev.muster.client.internal.lock.legacy;

import org.jspecify.annotations.NullMarked;
