// SPDX-License-Identifier: Apache-2.0
/** Applies the log to the registry, in a running node and in a recovery. */
@NullMarked
package dev.muster.server.raft.state;

import org.jspecify.annotations.NullMarked;
