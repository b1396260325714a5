// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.deploy;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.process.ExternalProgram;
import dev.muster.hosts.ServiceOperator;
import dev.muster.hosts.ServiceTarget;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that name a service and its hosts. Filled by picocli. */
final class TargetOptions {
    @Parameters(
            index = "0",
            paramLabel = "SERVICE",
            description = "The manifest NAME.yaml, or NAME for that file in this directory.")
    private String service = "";

    @Option(
            names = "--hosts",
            split = ",",
            paramLabel = "HOST",
            description = "Destinations for ssh, in place of the key 'hosts' of the manifest.")
    private @Nullable List<String> hosts;

    @Option(
            names = "--skip",
            split = ",",
            paramLabel = "HOST",
            description = "Leaves out these hosts, for example because they are off.")
    private List<String> skipped = new ArrayList<>();

    ServiceTarget target() {
        // Rejects an empty --hosts, so that an unset script variable does not deploy to all hosts instead of one.
        if (hosts != null && hosts.isEmpty()) {
            throw CliException.invalid("--hosts: empty", "HOST,...");
        }
        return new ServiceTarget(service, hosts == null ? List.of() : hosts, skipped);
    }

    ServiceOperator operator(Context context, String command) {
        String home = System.getProperty("muster.home");
        if (home == null) {
            throw new ExternalProgram("the program for hosts", command).launcherRequired(List.of(service));
        }
        return new ServiceOperator(
                Path.of(home),
                System.getProperty("muster.locale", ""),
                target(),
                context.console()::printMessage,
                context.console()::confirms);
    }
}
