// SPDX-License-Identifier: Apache-2.0
/** Pings and notices between the Raft ports of the members, outside the messages of Raft. */
@NullMarked
package dev.muster.server.raft.gossip;

import org.jspecify.annotations.NullMarked;
