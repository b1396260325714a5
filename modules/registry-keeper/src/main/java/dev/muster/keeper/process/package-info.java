// SPDX-License-Identifier: Apache-2.0
/**
 * Linux processes: starts them so that they outlive the keeper, identifies them by process id and start time, sends
 * signals and interprets exit codes. Start here: {@link dev.muster.keeper.process.Launcher}.
 */
@NullMarked
package dev.muster.keeper.process;

import org.jspecify.annotations.NullMarked;
