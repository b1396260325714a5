// SPDX-License-Identifier: Apache-2.0
/**
 * The event log of a node: files that keep events after they left the replicated ring, and the queries over ring, files
 * and other nodes. Start here: {@link dev.muster.server.history.EventHistory}.
 *
 * <h2>Event files are a cache</h2>
 *
 * <p>A node can lose them without harm to the registry.
 *
 * <p>Rejected: all events in the state (memory and snapshots grow); files as the truth (a failed disk would stop
 * apply); the Raft log with old snapshots as history (no outcomes, and purged at different times on each node).
 */
@NullMarked
package dev.muster.server.history;

import org.jspecify.annotations.NullMarked;
