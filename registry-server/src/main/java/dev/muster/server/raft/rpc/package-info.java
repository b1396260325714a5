// SPDX-License-Identifier: Apache-2.0
/** Plugs the transport into Ratis, and answers the requests of other nodes. */
@NullMarked
package dev.muster.server.raft.rpc;

import org.jspecify.annotations.NullMarked;
