// SPDX-License-Identifier: Apache-2.0
/** Election timeouts and heartbeat intervals, and how pauses and congestion prolong them. */
@NullMarked
package dev.muster.server.raft.timeout;

import org.jspecify.annotations.NullMarked;
