// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import dev.muster.cli.context.Context;
import dev.muster.cli.context.Converters.Target;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.ExplanationView;
import dev.muster.cli.output.Output;
import dev.muster.client.Consistency;
import dev.muster.client.Explanation;
import dev.muster.client.Explanations;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import java.time.Instant;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code muster explain}: explains why a lookup returns an instance or omits it. */
@Command(
        name = "explain",
        header = "Explains why a lookup returns an instance or omits it.",
        description = "Shows which event decided this for each current or former instance of the service. "
                + "Former instances are known as long as the nodes retain their events.")
public final class ExplainCommand implements Callable<Integer> {
    private final Context context;

    @Parameters(paramLabel = "SERVICE[/ID]", description = "The service, or one instance of it.")
    private Target target = new Target("", "");

    @Option(
            names = "--consistency",
            paramLabel = "LEVEL",
            defaultValue = "linearizable",
            description = ServicesCommand.CONSISTENCY_HELP)
    private Consistency consistency = Consistency.LINEARIZABLE;

    public ExplainCommand(Context context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        return context.withClient(this::show).number();
    }

    private ExitCode show(MusterClient client) {
        String namespace = context.settings().namespaceOrDefault();
        LookupQuery query = LookupQuery.of(target.service())
                .namespace(namespace)
                .id(target.id())
                .consistency(consistency);
        Explanations explanations = client.explain(query);
        Output output = context.output();
        output.list(
                ExplanationView.COLUMNS,
                explanations.instances(),
                () -> ExplanationView.document(namespace, target.service(), explanations));
        if (explanations.instances().isEmpty()) {
            output.printMessage(
                    "no instance of " + namespace + "/" + target.service() + " occurs in the retained events");
        }
        if (output.isTable()
                && explanations.instances().stream()
                        .allMatch(each -> each.reason() == Explanation.Reason.NEVER_REGISTERED)) {
            SimilarServices.suggest(client, namespace, target.service()).ifPresent(output::printMessage);
        }
        if (output.isTable()) {
            MemoryIncidents.last(client, query, Instant.now()).ifPresent(output::printMessage);
        }
        return ExitCode.OK;
    }
}
