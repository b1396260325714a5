// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.deploy;

import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.Output;
import dev.muster.cli.output.ServiceView;
import dev.muster.hosts.ServiceCommand;
import dev.muster.hosts.ServiceOperator;
import dev.muster.planner.step.Message;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The arguments of each command that changes a service, and the way to run one. Filled by picocli. */
final class ChangeOptions {
    @Mixin
    private final TargetOptions target = new TargetOptions();

    @Option(
            names = "--dry-run",
            description = "Prints the steps and changes nothing. Ends with 10 if a host would change.")
    private boolean isDryRun;

    @Option(
            names = "--tls",
            paramLabel = "DIRECTORY",
            description = "The directory with the certificates that 'hosts.sh setup' has created. Default: tls")
    private String tls = "tls";

    /** Runs the command, prints its result, and returns its exit code. */
    int run(Context context, String name, ServiceCommand command) {
        Output output = context.output();
        try (ServiceOperator operator = target.operator(context, name)) {
            context.stop().onRequest(operator::interrupt);
            ServiceOperator.Result result = operator.change(command, tls, isDryRun);
            if (operator.isInterrupted()) {
                return ExitCode.ERROR.number();
            }
            boolean differs = isDryRun
                    && result.code() == 0
                    && result.hosts().stream().anyMatch(host -> host.effect() == Message.Effect.CHANGED);
            int code = differs ? ExitCode.DIFFERS.number() : result.code();
            if (isDryRun && output.isTable()) {
                result.plan().forEach(context.console()::data);
            } else {
                ServiceView.printChange(target.target().name(), isDryRun, code, result, output);
            }
            return code;
        }
    }
}
