// SPDX-License-Identifier: Apache-2.0
/** Keyspaces, and numbers from prefetched key sets. Start with {@code PrefetchedKeys}. */
@NullMarked
package dev.muster.client.internal.keyspace;

import org.jspecify.annotations.NullMarked;
