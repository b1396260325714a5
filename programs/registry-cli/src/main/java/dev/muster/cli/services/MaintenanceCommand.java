// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.MaintenanceView;
import dev.muster.client.InstanceKey;
import dev.muster.client.MaintenanceAdmin;
import dev.muster.client.MaintenanceRequest;
import dev.muster.client.MaintenanceScope;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code muster maintenance}: takes hosts, services and instances out of service. */
@Command(
        name = "maintenance",
        addMethodSubcommands = false,
        header = "Takes a host, a service or an instance out of service.")
public final class MaintenanceCommand {
    private final Context context;

    public MaintenanceCommand(Context context) {
        this.context = context;
    }

    @Command(
            name = "start",
            header = "Starts maintenance: the instances drain, also those that are registered later.",
            description =
                    "Asks first if a service would have no instance left; without a terminal it then exits with 4. "
                            + "Repeating it replaces the reason and the end; with --keep or --wait, another reason is a conflict. "
                            + "Needs the permission operate for a host, "
                            + "or register on the service.")
    int start(@Mixin ScopeOptions scope, @Mixin MaintenanceStart.Options options) {
        MaintenanceRequest request = options.toRequest(scope.toScopes(context));
        return run(client -> new MaintenanceStart(context, client, options).run(request));
    }

    @Command(
            name = "end",
            header = "Ends maintenance: each instance gets the status that its process or check gives it.",
            description =
                    "Name the same host, service or instance as at the start; one name of a host ends all that were started with it. "
                            + "Exits with 4 if it has no maintenance.")
    int end(@Mixin ScopeOptions options) {
        List<MaintenanceScope> scopes = options.toScopes(context);
        return run(client -> {
            List<MaintenanceScope> ended = endAll(client.maintenance(), scopes);
            OptionalLong covered = OptionalLong.empty();
            try {
                covered = OptionalLong.of(ended.stream()
                        .mapToLong(scope -> RunningMaintenance.covered(client, scope))
                        .sum());
            } catch (MusterException e) {
                context.output()
                        .printMessage("warning: it is not known whether other maintenance covers its instances: "
                                + e.detail());
            }
            MaintenanceView.ended(context.output(), ended, covered);
            if (covered.isPresent() && !scopes.get(0).host().isEmpty()) {
                mentionUnits(client, scopes.stream().map(MaintenanceScope::host).toList());
            }
        });
    }

    /**
     * Lists the host's units that are still in maintenance as single instances. {@code maintenance start} may have advised starting
     * such maintenance, and it does not end with the maintenance of the host.
     */
    private void mentionUnits(MusterClient client, List<String> names) {
        try {
            Set<MaintenanceScope> instances = client.maintenance().list().stream()
                    .filter(entry -> entry.phase() != MaintenanceAdmin.Phase.ENDING)
                    .map(entry -> entry.maintenance().scope())
                    .filter(scope -> !scope.id().isEmpty())
                    .collect(Collectors.toSet());
            if (!instances.isEmpty()) {
                UnitCoverage.find(client, names, RegisteredKeeper.MAX_SERVICES_FOR_A_WARNING).stream()
                        .flatMap(units -> units.stillCovered(instances).stream())
                        .forEach(note -> context.output().printMessage("note: " + note));
            }
        } catch (MusterException e) {
            context.output()
                    .printMessage(
                            "warning: it is not known whether units of a keeper on this host stay in maintenance: "
                                    + e.detail());
        }
    }

    /**
     * Ends the maintenance of each scope, and returns the scopes for which this call has ended it. Fails if none was in maintenance.
     * Ending the first name of a host usually ends its other names too.
     */
    private static List<MaintenanceScope> endAll(MaintenanceAdmin admin, List<MaintenanceScope> scopes) {
        List<MaintenanceScope> ended = new ArrayList<>();
        for (int i = 0; i < scopes.size(); i++) {
            try {
                admin.end(scopes.get(i));
                ended.add(scopes.get(i));
            } catch (MusterException e) {
                if (e.reason() != MusterException.Reason.NOT_FOUND || (ended.isEmpty() && i == scopes.size() - 1)) {
                    throw e;
                }
            }
        }
        return ended;
    }

    @Command(name = "ls", header = "Lists the running maintenance of all hosts and namespaces.")
    int ls() {
        return run(client ->
                MaintenanceView.list(context.output(), client.maintenance().list()));
    }

    private int run(Consumer<MusterClient> work) {
        return context.run(client -> {
            try {
                work.accept(client);
            } catch (MusterException e) {
                if (e.fate() == MusterException.Fate.UNKNOWN) {
                    throw new CliException(
                            ExitCode.ERROR,
                            e.detail() + " [" + e.reason()
                                    + "]; it may have been executed: check with 'muster maintenance ls'",
                            e);
                }
                throw e.reason() == MusterException.Reason.NOT_FOUND
                        ? new CliException(
                                ExitCode.REFUSED,
                                "found no maintenance with exactly this scope; 'muster maintenance ls' shows which there is",
                                e)
                        : e;
            }
        });
    }

    /** The options that say what maintenance covers. Filled by picocli. */
    static final class ScopeOptions {
        @Option(
                names = "--host",
                paramLabel = "HOST",
                description =
                        "All instances with an endpoint at this name or address, in all namespaces. Repeat it for further names of the host.")
        private @Nullable List<String> hosts;

        @Option(names = "--service", paramLabel = "SERVICE", description = "All instances of this service.")
        private @Nullable String service;

        @Option(names = "--instance", paramLabel = "SERVICE/ID", description = "One instance.")
        private @Nullable InstanceKey instance;

        /** Returns one scope, or one for each name of a host. */
        List<MaintenanceScope> toScopes(Context context) {
            if (Stream.of(hosts, service, instance).filter(Objects::nonNull).count() != 1) {
                throw new CliException(
                        ExitCode.INVALID, "say what it covers (expected: one of --host, --service and --instance)");
            }
            String namespace = context.settings().namespaceOrDefault();
            if (hosts != null) {
                return hosts.stream().map(MaintenanceScope::host).toList();
            }
            return List.of(
                    instance != null
                            ? new MaintenanceScope("", namespace, instance.service(), instance.id())
                            : MaintenanceScope.service(namespace, Objects.requireNonNull(service)));
        }
    }
}
