// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.deploy;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.hosts.ServiceCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code muster deploy}. */
@Command(
        name = "deploy",
        header = "Deploys a jar or a directory to the hosts of a service.",
        description = {
            "Copies the files over ssh, and replaces the running version host by host. After a failure, all hosts return to their former release and secrets. A repetition continues an interrupted run.",
            "Example: muster deploy orders.yaml orders.jar --secrets orders.env --verify 'curl -fsS $INSTANCE_URL/orders'"
        })
public final class DeployCommand implements Callable<Integer> {
    private final Context context;

    @Mixin
    private final ChangeOptions change = new ChangeOptions();

    @Parameters(index = "1", paramLabel = "ARTIFACT", description = "The file or the directory with the program.")
    private String artifact = "";

    @Option(
            names = "--secrets",
            paramLabel = "FILE",
            description =
                    "Replaces the secrets of the service by the lines NAME=value in this file, or in the standard input for '-'. Default: each host keeps its secrets")
    private @Nullable String secrets;

    @Option(
            names = "--verify",
            paramLabel = "COMMAND",
            description =
                    "Runs in a shell on this machine after each host, with the new instance in INSTANCE_URL and INSTANCE_ADDRESS. If it fails, all hosts return.")
    private @Nullable String verify;

    @Option(
            names = "--verify-timeout",
            paramLabel = "DURATION",
            description = "The time limit of that command, 1s to 1d. Default: 1m")
    private Duration verifyTimeout = Duration.ofMinutes(1);

    @Option(
            names = "--label",
            paramLabel = "TEXT",
            description =
                    "Names the release in the history and the events. Default: the version of the jar or package, and the commit of a CI job")
    private String label = "";

    @Option(
            names = "--keyspace",
            paramLabel = "KEYSPACE",
            description = "Lets the service take numbers from this keyspace. Can be repeated.")
    private List<String> keyspaces = new ArrayList<>();

    public DeployCommand(Context context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        if (verifyTimeout.toSeconds() < 1 || verifyTimeout.compareTo(Duration.ofDays(1)) > 0) {
            throw CliException.invalid("--verify-timeout: " + verifyTimeout.toMillis() + "ms", "1s to 1d");
        }
        return change.run(
                context,
                "deploy",
                new ServiceCommand.Deploy(
                        artifact,
                        keyspaces,
                        Optional.ofNullable(secrets),
                        Optional.ofNullable(verify),
                        verifyTimeout,
                        label));
    }
}
