// SPDX-License-Identifier: Apache-2.0
/** The way of a command into the log, and the verification of log entries. */
@NullMarked
package dev.muster.server.raft.log;

import org.jspecify.annotations.NullMarked;
