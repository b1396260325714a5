// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.MaintenanceView;
import dev.muster.client.InstanceKey;
import dev.muster.client.Maintenance;
import dev.muster.client.MaintenanceAdmin;
import dev.muster.client.MaintenanceAdmin.Preview;
import dev.muster.client.MaintenanceScope;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;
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
                            + "Repeating it replaces the reason and the end. Needs feature level 5, and the permission operate for a host, "
                            + "or register on the service.")
    int start(
            @Mixin ScopeOptions options,
            @Option(
                            names = "--reason",
                            paramLabel = "TEXT",
                            defaultValue = "",
                            description = "Why, in up to 256 characters.")
                    String reason,
            @Option(
                            names = "--for",
                            paramLabel = "DURATION",
                            description = "Ends it after this time, 1s to 366d. Default: no end")
                    @Nullable
                    Duration length,
            @Option(names = "--yes", description = "Starts it even if a service would have no instance left.")
                    boolean yes) {
        MaintenanceScope scope = options.toScope(context);
        return run(client -> {
            MaintenanceAdmin admin = client.maintenance();
            Preview preview = confirmedPreview(admin, scope, yes);
            Maintenance started = length == null ? admin.start(scope, reason) : admin.start(scope, reason, length);
            MaintenanceView.started(context.output(), started, preview.instances());
            if (preview.instances() == 0) {
                context.output()
                        .talk("warning: it covers no instance that you may read; compare the name with "
                                + (scope.host().isEmpty()
                                        ? "'muster services ls'"
                                        : "'muster hosts ls', since a name does not cover its addresses"));
                if (scope.host().isEmpty()) {
                    SimilarServices.suggest(client, context.settings().namespaceOrDefault(), scope.service())
                            .ifPresent(context.output()::talk);
                }
            }
        });
    }

    private Preview confirmedPreview(MaintenanceAdmin admin, MaintenanceScope scope, boolean yes) {
        Preview preview = new Preview(0, 0, List.of(), 0);
        try {
            preview = admin.preview(scope);
            if (preview.emptiedTotal() == 0) {
                return preview;
            }
            context.output()
                    .talk("warning: this leaves no instance of "
                            + MaintenanceView.andMore(
                                    String.join(", ", preview.emptied()),
                                    preview.emptiedTotal() - preview.emptied().size()));
        } catch (MusterException e) {
            if (e.reason() != MusterException.Reason.PERMISSION_DENIED) {
                throw e;
            }
            // A caller that may not read can still be allowed to start it.
            context.output()
                    .talk("warning: it is not known whether a service would have no instance left: " + e.detail());
        }
        if (!yes && !context.console().confirms("Start the maintenance?")) {
            throw new CliException(ExitCode.REFUSED, "nothing was changed: confirm it with --yes");
        }
        return preview;
    }

    @Command(
            name = "end",
            header = "Ends maintenance: each instance gets the status that its process or check gives it.",
            description =
                    "Name the same host, service or instance as at the start. Exits with 4 if it has no maintenance.")
    int end(@Mixin ScopeOptions options) {
        MaintenanceScope scope = options.toScope(context);
        return run(client -> {
            client.maintenance().end(scope);
            OptionalLong covered = OptionalLong.empty();
            try {
                covered = OptionalLong.of(RunningMaintenance.covered(client, scope));
            } catch (MusterException e) {
                context.output()
                        .talk("warning: it is not known whether other maintenance covers its instances: " + e.detail());
            }
            MaintenanceView.ended(context.output(), scope, covered);
        });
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
                description = "All instances with an endpoint at this name or address, in all namespaces.")
        private @Nullable String host;

        @Option(names = "--service", paramLabel = "SERVICE", description = "All instances of this service.")
        private @Nullable String service;

        @Option(names = "--instance", paramLabel = "SERVICE/ID", description = "One instance.")
        private @Nullable InstanceKey instance;

        MaintenanceScope toScope(Context context) {
            if (Stream.of(host, service, instance).filter(Objects::nonNull).count() != 1) {
                throw new CliException(
                        ExitCode.INVALID, "say what it covers (expected: one of --host, --service and --instance)");
            }
            String namespace = context.settings().namespaceOrDefault();
            return instance != null
                    ? new MaintenanceScope("", namespace, instance.service(), instance.id())
                    : host != null
                            ? MaintenanceScope.host(host)
                            : MaintenanceScope.service(namespace, Objects.requireNonNull(service));
        }
    }
}
