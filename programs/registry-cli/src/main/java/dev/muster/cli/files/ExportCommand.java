// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.files;

import dev.muster.cli.context.Context;
import dev.muster.cli.context.Converters;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.Format;
import dev.muster.cli.output.Output;
import dev.muster.cli.services.ServicesCommand;
import dev.muster.client.Consistency;
import dev.muster.client.ServiceInstance;
import dev.muster.sync.file.Export;
import dev.muster.sync.reconcile.CatalogReader;
import dev.muster.sync.reconcile.Owner;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code muster export}: prints instances as a file for {@code muster apply}.
 *
 * <p>If only one namespace is selected, the command warns that {@code apply --prune} with its output would remove the instances that
 * the same owners have in other namespaces. If it cannot print all instances, its exit code is not 0.
 */
@Command(
        name = "export",
        header = "Prints the instances without a lease as a file for apply.",
        description =
                "Prints one YAML document for each owner, without statuses and results of checks. Includes all namespaces, unless --namespace selects one; without --owner, MUSTER_NAMESPACE does so, too.")
public final class ExportCommand implements Callable<Integer> {
    private final Context context;

    @Option(names = "--owner", paramLabel = "NAME", description = "Only the instances of this owner.")
    private @Nullable String owner;

    @Option(
            names = "--consistency",
            paramLabel = "LEVEL",
            defaultValue = "linearizable",
            description = ServicesCommand.CONSISTENCY_HELP)
    private Consistency consistency = Consistency.LINEARIZABLE;

    public ExportCommand(Context context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        Predicate<ServiceInstance> selected = ofOwner().and(Export::includes);
        Output output = context.output();
        // With --owner, ignores MUSTER_NAMESPACE: an owner's instances span all namespaces, and so does apply --prune.
        String namespace = owner == null ? context.settings().namespace() : context.namespaceOption();
        Export export = context.callWithClient(client -> new Export(
                new CatalogReader(client, consistency).instances(namespace).filter(selected),
                line -> output.printMessage("warning: " + line)));
        if (!namespace.isEmpty() && !export.isEmpty()) {
            output.printMessage("note: this is only the namespace " + namespace
                    + "; 'apply --prune' of it removes what its owners have in other namespaces");
        }
        if (!consistency.equals(Consistency.LINEARIZABLE)) {
            output.printMessage("note: this may lack the latest changes, which an apply of it would undo");
        }
        if (context.settings().format() == Format.JSON) {
            output.document(Map.of(Export.DOCUMENTS, export.documents()));
        } else if (export.isEmpty()) {
            output.printMessage(
                    "there are no instances " + (owner == null ? "without a lease" : "of the owner " + owner));
        } else {
            export.writeYaml(context.console()::part);
        }
        return ExitCode.OK.number();
    }

    private Predicate<ServiceInstance> ofOwner() {
        if (owner == null) {
            return any -> true;
        }
        Optional<Owner> wanted = Optional.of(Converters.parse("--owner", owner, Owner::ofFile));
        return instance -> Owner.of(instance).equals(wanted);
    }
}
