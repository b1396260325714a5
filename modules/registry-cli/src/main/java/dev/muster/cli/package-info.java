// SPDX-License-Identifier: Apache-2.0
/**
 * The program {@code muster}, and the commands that need only one class. The other commands have packages by concept, and all
 * share {@link dev.muster.cli.context}. {@link dev.muster.cli.Program} parses the command line and maps errors to exit codes. Start here: {@link dev.muster.cli.Program}.
 */
@NullMarked
package dev.muster.cli;

import org.jspecify.annotations.NullMarked;
