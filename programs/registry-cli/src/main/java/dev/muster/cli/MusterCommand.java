// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.cli.context.GlobalOptions;
import dev.muster.cli.diagnosis.VersionCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The top-level command. Prints the help. */
@Command(
        name = "muster",
        header = "Command-line client of the Muster service registry.",
        customSynopsis = "muster [OPTIONS] COMMAND",
        description = {
            "Common commands:",
            "  server --dev          Runs one node for development.",
            "  status                Are the nodes healthy?",
            "  problems              What is wrong now?",
            "  ps                    Which programs run on which host?",
            "  services ls           Which services are listed?",
            "  services get SERVICE  Where are its instances?",
            "  explain SERVICE       Why is an instance missing?",
            "  keeper init PROGRAM   Writes the manifest with which a keeper runs a program.",
            "  deploy SERVICE FILE   Deploys a jar to the hosts of its manifest.",
            "  logs SERVICE          Shows the output of a service on its hosts.",
            "  doctor                Checks this host and the cluster.",
            "  backup save FILE      Saves the registry.",
            "",
            "Scripts beside this command, each with --help:",
            "  hosts.sh              Installs and operates a cluster by ssh.",
            "  cluster.sh            Runs three nodes on this machine.",
            "  pods.sh               Repairs a cluster in Kubernetes."
        },
        versionProvider = VersionCommand.Provider.class,
        footer = {
            "Each option has an environment variable: MUSTER_ENDPOINTS, MUSTER_NAMESPACE, "
                    + "MUSTER_WRITE_OUT, MUSTER_TIMEOUT, MUSTER_TOKEN_FILE, MUSTER_CACERT, MUSTER_CERT, MUSTER_KEY. The "
                    + "option takes precedence. MUSTER_DEBUG=1 prints the stack trace of an error.",
            "Data goes to standard output, all messages go to standard error."
        })
final class MusterCommand {
    @Mixin
    private final GlobalOptions options = new GlobalOptions();

    GlobalOptions options() {
        return options;
    }
}
