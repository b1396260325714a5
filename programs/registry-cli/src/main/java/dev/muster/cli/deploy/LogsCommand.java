// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.deploy;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.ServiceView;
import dev.muster.host.DaemonThreads;
import dev.muster.host.StopSignal;
import dev.muster.hosts.ServiceOperator;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code muster logs}. */
@Command(
        name = "logs",
        header = "Prints the logs of a service from all its hosts.",
        description =
                "Each line begins with its host, and secrets are hidden. Goes on without a host that does not answer, and then exits with 5.")
public final class LogsCommand implements Callable<Integer> {
    private final Context context;

    @Mixin
    private final TargetOptions target = new TargetOptions();

    @Option(
            names = "--lines",
            paramLabel = "NUMBER",
            description =
                    "The maximum number of earlier lines of each host, 1 to 10000. Default: 100, or all with --failed")
    private @Nullable Integer lines;

    @Option(names = "--failed", description = "Prints the log of the last failed deployment instead.")
    private boolean failed;

    @Option(
            names = {"-f", "--follow"},
            description = "Goes on with new lines, also of later processes, until Ctrl-C.")
    private boolean follows;

    public LogsCommand(Context context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        List<String> options = keeperOptions();
        BiConsumer<String, String> printer =
                ServiceView.logPrinter(context.settings().format(), context.console());
        CompletableFuture<Integer> ended = new CompletableFuture<>();
        try (ServiceOperator operator = target.operator(context, "logs")) {
            BiConsumer<String, String> lineByLine = (host, line) -> {
                try {
                    printer.accept(host, line);
                } catch (UncheckedIOException closedOutput) {
                    ended.completeExceptionally(closedOutput);
                }
            };
            var _ = ended.completeAsync(
                    () -> operator.logs(options, lineByLine),
                    work -> DaemonThreads.named("logs").newThread(work).start());
            var unusedHasEnded = context.stop().await(ended, StopSignal.UNLIMITED);
            return ended.getNow((follows ? ExitCode.OK : ExitCode.ERROR).number());
        }
    }

    private List<String> keeperOptions() {
        if (lines != null && (lines < 1 || lines > 10_000)) {
            throw CliException.invalid("--lines: " + lines, "1 to 10000");
        }
        if (failed && follows) {
            throw CliException.invalid("--failed with --follow", "only one of them");
        }
        List<String> options = new ArrayList<>();
        if (lines != null) {
            options.add("--lines=" + lines);
        }
        if (failed || follows) {
            options.add(failed ? "--failed" : "--follow");
        }
        return options;
    }
}
