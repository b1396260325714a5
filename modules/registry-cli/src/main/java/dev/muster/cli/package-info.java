// SPDX-License-Identifier: Apache-2.0
/**
 * The {@code muster} commands. Each command has its own class; {@link dev.muster.cli.Program} parses the command line
 * and maps errors to exit codes. Start here: {@link dev.muster.cli.Program}.
 */
@NullMarked
package dev.muster.cli;

import org.jspecify.annotations.NullMarked;
