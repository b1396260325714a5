// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.files;

import dev.muster.cli.checker.MissingCheckers;
import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.Output;
import dev.muster.cli.output.PlanView;
import dev.muster.client.MusterException;
import dev.muster.sync.file.InstanceFiles;
import dev.muster.sync.reconcile.CatalogReader;
import dev.muster.sync.reconcile.Plan;
import dev.muster.sync.reconcile.ReconcileOption;
import dev.muster.sync.reconcile.Reconciler;
import dev.muster.sync.reconcile.Reconciliation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code muster apply}: registers the instances that files declare. */
@Command(
        name = "apply",
        header = "Registers and updates the instances that files declare.",
        customSynopsis = "muster apply [OPTIONS] -f FILE|DIRECTORY|-",
        description =
                "Validates all files first, and writes only differences. Statuses stay as they are. If a run is interrupted, the next one completes it.")
public final class ApplyCommand implements Callable<Integer> {
    private static final int MAX_PROBLEMS_SHOWN = 50;

    private final Context context;

    @Option(
            names = {"-f", "--file"},
            required = true,
            arity = "1..*",
            paramLabel = "FILE|DIRECTORY|-",
            description = "A YAML file, a directory with such files, or - for standard input. Can be repeated.")
    private List<String> places = new ArrayList<>();

    @Option(
            names = "--dry-run",
            description = "Shows the differences and writes nothing. Exits with 10 if there are any.")
    private boolean dryRun;

    @Option(names = "--prune", description = "Removes the instances of the files' owners that no given file has.")
    private boolean prune;

    @Option(
            names = "--yes",
            description =
                    "With --prune: allows removing more than half of an owner's instances, a check that fails, and a "
                            + "whole service although an entry of a directory was skipped.")
    private boolean yes;

    @Option(
            names = "--keep-services",
            description =
                    "With --prune: refuses to remove the last instance of a service, also with --yes."
                            + " Needs --yes to remove all instances that are up, or any instance if an entry of a directory was skipped.")
    private boolean keepServices;

    @Option(
            names = "--adopt",
            description = "Takes over instances of another owner or of none, unless they have a lease.")
    private boolean adopt;

    public ApplyCommand(Context context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        Reconciler reconciler = read().reconciler(modes());
        return context.withClient(client -> {
                    Reconciliation run =
                            new Reconciliation(reconciler, new CatalogReader(client), client::writeAllDirect);
                    Plan plan = dryRun ? run.compare() : write(run);
                    if (dryRun || plan.obstacles().isEmpty()) {
                        show(plan);
                        warn(plan.warnings());
                        warn(MissingCheckers.of(client, plan.steps().stream().flatMap(step -> step.after().stream())));
                    }
                    failIfAny(plan.obstacles(), ExitCode.REFUSED, progress(run));
                    return dryRun && !plan.steps().isEmpty() ? ExitCode.DIFFERS : ExitCode.OK;
                })
                .number();
    }

    private InstanceFiles read() {
        InstanceFiles files = new InstanceFiles(context.settings().namespaceOrDefault());
        for (String place : places) {
            switch (place) {
                // Rejects an empty path, so that an unset script variable does not select the working directory.
                case "" -> throw CliException.invalid("--file: empty", "a file, a folder or -");
                case "-" -> files.add("standard input", System.in);
                default -> files.add(Path.of(place));
            }
        }
        files.skipped().forEach(context.console()::printMessage);
        failIfAny(files.problems(), ExitCode.INVALID, "nothing was written");
        return files;
    }

    private Set<ReconcileOption> modes() {
        Set<ReconcileOption> modes = EnumSet.noneOf(ReconcileOption.class);
        if (adopt) {
            modes.add(ReconcileOption.ADOPT);
        }
        if (prune) {
            modes.add(ReconcileOption.PRUNE);
        }
        if (yes) {
            modes.add(ReconcileOption.CONFIRMED);
        }
        if (keepServices) {
            modes.add(ReconcileOption.KEEP_SERVICES);
        }
        return modes;
    }

    private Plan write(Reconciliation run) {
        context.stop()
                .onRequest(() -> context.console()
                        .printMessage("interrupted: some changes may be written; repeat the command to complete them"));
        try {
            return run.run();
        } catch (MusterException e) {
            context.output().printMessage(progress(run));
            throw e;
        }
    }

    private static String progress(Reconciliation run) {
        return run.confirmed() == 0 && !run.isInDoubt()
                ? "nothing was written"
                : "changes written: " + run.confirmed() + (run.isInDoubt() ? ", and perhaps more" : "")
                        + "; repeat the command to complete them";
    }

    private void show(Plan plan) {
        Output output = context.output();
        output.list(PlanView.COLUMNS, plan.steps(), () -> PlanView.document(plan, dryRun));
        output.printMessage(PlanView.summary(plan, dryRun));
        if (!plan.surplus().isEmpty()) {
            int more = plan.surplus().size() - 1;
            output.printMessage("listed, but not in these files: "
                    + plan.surplus().get(0) + (more == 0 ? "" : " and " + more + " more") + "; see --prune --dry-run");
        }
    }

    private void warn(List<String> warnings) {
        warnings.stream()
                .limit(MAX_PROBLEMS_SHOWN)
                .forEach(line -> context.console().printMessage("warning: " + line));
        if (warnings.size() > MAX_PROBLEMS_SHOWN) {
            context.console().printMessage("and " + (warnings.size() - MAX_PROBLEMS_SHOWN) + " more warnings");
        }
    }

    private void failIfAny(List<String> problems, ExitCode code, String outcome) {
        if (!problems.isEmpty()) {
            problems.stream().limit(MAX_PROBLEMS_SHOWN).forEach(context.console()::printMessage);
            int hidden = problems.size() - MAX_PROBLEMS_SHOWN;
            throw new CliException(code, (hidden > 0 ? "and " + hidden + " more; " : "") + outcome);
        }
    }
}
