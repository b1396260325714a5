// SPDX-License-Identifier: Apache-2.0
/** The threads and timers of a replica, and the reports of its background work. */
@NullMarked
package dev.muster.server.raft.background;

import org.jspecify.annotations.NullMarked;
