// SPDX-License-Identifier: Apache-2.0
/** How a leader sends entries and heartbeats, and what it learns from the replies. */
@NullMarked
package dev.muster.server.raft.replication;

import org.jspecify.annotations.NullMarked;
