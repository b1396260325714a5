// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.cli.process.ExternalProgram;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

/** {@code muster recover}. The launcher {@code bin/muster} starts a separate program for it; this class only adds it to the help. */
@Command(
        name = "recover",
        header = "Saves what is left on the disk of a stopped node; see 'muster recover --help'.",
        customSynopsis = "muster recover FILE --data DIRECTORY [--up-to-damage]",
        description = "The launcher bin/muster starts this program.")
final class RecoverCommand implements Callable<Integer> {
    @Unmatched
    private List<String> arguments = new ArrayList<>();

    @Override
    public Integer call() {
        throw new ExternalProgram("recover", "recover").launcherRequired(arguments);
    }
}
