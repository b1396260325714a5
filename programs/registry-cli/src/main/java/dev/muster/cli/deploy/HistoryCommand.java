// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.deploy;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.ServiceView;
import dev.muster.host.control.ReleaseList;
import dev.muster.hosts.ServiceOperator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code muster history}. */
@Command(
        name = "history",
        header = "Lists the releases of a service on its hosts, and who has deployed them.",
        description = "'muster keeper history --help' explains the states. Exits with 5 if only some hosts answer.")
public final class HistoryCommand implements Callable<Integer> {
    private final Context context;

    @Mixin
    private final TargetOptions target = new TargetOptions();

    public HistoryCommand(Context context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        Map<String, ReleaseList> releases = new LinkedHashMap<>();
        try (ServiceOperator operator = target.operator(context, "history")) {
            int code = operator.history(releases::put);
            if (releases.isEmpty()) {
                return code;
            }
            ServiceView.printHistory(target.target().name(), releases, context.output());
            if (code == 0
                    && releases.values().stream()
                            .allMatch(list -> list.releases().isEmpty())) {
                throw new CliException(
                        ExitCode.REFUSED,
                        "these hosts know no release of " + target.target().name() + "; 'muster ps' lists their units");
            }
            return code;
        }
    }
}
