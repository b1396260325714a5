// SPDX-License-Identifier: Apache-2.0
/** Writes, stores and receives snapshots. */
@NullMarked
package dev.muster.server.raft.snapshot;

import org.jspecify.annotations.NullMarked;
