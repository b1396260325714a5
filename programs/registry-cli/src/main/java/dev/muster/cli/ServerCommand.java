// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.cli.process.ExternalProgram;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

/** {@code muster server}. The launcher {@code bin/muster} starts a separate program for it; this class only adds it to the help. */
@Command(
        name = "server",
        header = "Runs a node of the registry; 'muster server --help' shows its options.",
        customSynopsis = "muster server [OPTIONS]",
        description =
                "The launcher bin/muster starts this program. To try Muster, run 'muster server --dev': one node on "
                        + "loopback, with console, bridges, a checker and temporary data.")
final class ServerCommand implements Callable<Integer> {
    @Unmatched
    private List<String> arguments = new ArrayList<>();

    @Override
    public Integer call() {
        throw new ExternalProgram("the server", "server").launcherRequired(arguments);
    }
}
