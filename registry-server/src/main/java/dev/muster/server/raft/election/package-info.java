// SPDX-License-Identifier: Apache-2.0
/** How followers detect a lost leader, and stand for election. */
@NullMarked
package dev.muster.server.raft.election;

import org.jspecify.annotations.NullMarked;
