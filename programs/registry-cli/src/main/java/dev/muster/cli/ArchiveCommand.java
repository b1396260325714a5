// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/**
 * {@code muster archive}. The launcher {@code bin/muster} implements this command; this class only adds it to the help.
 */
@Command(
        name = "archive",
        header = "Creates an AOT cache for this JDK, so that programs start faster.",
        description = "Stores the classes that a node and these commands load in the directory cds of the "
                + "installation. Run this once for each JDK.")
final class ArchiveCommand implements Callable<Integer> {
    @Override
    public Integer call() {
        throw new CliException(ExitCode.ERROR, "the launcher implements this command: run bin/muster archive");
    }
}
