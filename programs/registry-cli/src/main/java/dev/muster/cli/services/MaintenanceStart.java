// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import com.google.common.net.HostAndPort;
import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.MaintenanceView;
import dev.muster.client.FleetAdmin.Host;
import dev.muster.client.Maintenance;
import dev.muster.client.MaintenanceAdmin.Preview;
import dev.muster.client.MaintenanceRequest;
import dev.muster.client.MaintenanceScope;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * One run of {@code muster maintenance start}. It first reads a preview of the effect, but only to inform the user: the condition that
 * services keep enough instances is part of the write, so the registry enforces it. Not thread-safe.
 *
 * <p>A name that covers no instance is accepted with a warning, because instances may appear later. The command also warns if it
 * replaces running maintenance that has another reason or actor, or if it adds or removes the end time. With {@code --keep} or
 * {@code --wait}, it never replaces maintenance that has another reason. Waiting commands are not queued in any order, and notice
 * within 2 s that enough instances serve.
 */
final class MaintenanceStart {

    /** The timeout for resolving aliases just for a warning, which must not delay the start for long. */
    private static final Duration LOOKUP_TIME = Duration.ofSeconds(2);

    private static final String UNKNOWN_UNITS =
            "it is not known whether units of a keeper on this host stay in service: ";

    private final Context context;
    private final MusterClient client;
    private final Options options;

    /** The options beside the scope. Filled by picocli. */
    static final class Options {

        @Option(names = "--reason", paramLabel = "TEXT", description = "Why, in up to 256 characters.")
        private String reason = "";

        @Option(
                names = "--for",
                paramLabel = "DURATION",
                description = "Ends it after this time, 1s to 366d. Default: no end")
        private @Nullable Duration length;

        @Option(
                names = "--yes",
                description = "Starts it even if a service would have no instance left. Does not lift --keep.")
        private boolean yes;

        @Option(
                names = "--keep",
                paramLabel = "N",
                description = "Exits with 4, without a question, if a service would keep fewer serving instances.")
        private @Nullable Integer keep;

        @Option(
                names = "--wait",
                paramLabel = "DURATION",
                description =
                        "Waits up to this time until each service would keep one serving instance, or those of --keep.")
        private @Nullable Duration maxWait;

        @Option(
                names = "--aliases",
                description =
                        "Also covers the other names and addresses of the host that instances use, "
                                + "and the addresses of its keeper's units, except loopback and those of units without a process.")
        private boolean aliases;

        @Option(
                names = "--require-instances",
                description = "Exits with 4 if it would cover no instance, as after a typing error.")
        private boolean requireInstances;

        /**
         * Returns the request for one scope, or for the names of one host. The request demands a minimum of serving instances only if
         * the user has given {@code --keep} or {@code --wait}.
         */
        MaintenanceRequest toRequest(List<MaintenanceScope> scopes) {
            if (aliases && scopes.get(0).host().isEmpty()) {
                throw CliException.invalid("--aliases without a host", "--host");
            }
            if (yes && maxWait != null && keep == null) {
                throw CliException.invalid("--wait with --yes has nothing to wait for", "--keep, or no --yes");
            }
            MaintenanceRequest request = MaintenanceRequest.of(scopes.get(0))
                    .aliases(scopes.stream().skip(1).map(MaintenanceScope::host).toList())
                    .reason(reason)
                    .exclusive(keep != null || maxWait != null);
            request = length == null ? request : request.duration(length);
            request = maxWait == null ? request : request.keep(1).maxWait(maxWait);
            return keep == null ? request : request.keep(keep);
        }
    }

    MaintenanceStart(Context context, MusterClient client, Options options) {
        this.context = context;
        this.client = client;
        this.options = options;
    }

    void run(MaintenanceRequest given) {
        MaintenanceRequest request = options.aliases ? withUnits(withAliases(given)) : given;
        MaintenanceScope scope = request.scope();
        Optional<Preview> preview = preview(request);
        int instances = preview.map(Preview::instances).orElse(0);
        if (!options.aliases && !scope.host().isEmpty() && preview.isPresent()) {
            warnOfAliases(request);
            warnOfUnits(request);
        }
        if (request.exclusive() && !scope.host().isEmpty()) {
            warnOfNodes(request);
        }
        if (instances == 0 && options.requireInstances) {
            warnOfNoInstance(scope);
            throw new CliException(ExitCode.REFUSED, "nothing was changed, because of --require-instances");
        }
        if (instances > 0 && !given.aliases().isEmpty()) {
            warnOfUnusedNames(given);
        }
        List<Maintenance> running = preview.isPresent() ? running(request) : List.of();
        Maintenance started =
                request.keep() == 0 ? startOrAsk(request, preview) : startIfRoom(request, preview, running);
        if (!request.exclusive()) {
            running.stream()
                    .filter(before -> !isRepeatedBy(before, started))
                    .forEach(before -> warn("this has replaced " + MaintenanceView.describe(before)));
        }
        MaintenanceView.started(context.output(), started, request.aliases(), instances);
        if (instances == 0) {
            warnOfNoInstance(scope);
        }
    }

    /** Returns the preview; empty if the caller lacks the permission to read. Such a caller may still be allowed to start maintenance. */
    private Optional<Preview> preview(MaintenanceRequest request) {
        try {
            return Optional.of(client.maintenance().assess(request).preview());
        } catch (MusterException e) {
            if (e.reason() != Reason.PERMISSION_DENIED) {
                throw e;
            }
            if (request.keep() == 0) {
                warn("it is not known whether a service would have no instance left: " + e.detail());
            }
            return Optional.empty();
        }
    }

    private List<Maintenance> running(MaintenanceRequest request) {
        try {
            return RunningMaintenance.of(client, scopes(request));
        } catch (MusterException e) {
            warn("it is not known whether it is in maintenance already: " + e.detail());
            return List.of();
        }
    }

    private static boolean isRepeatedBy(Maintenance before, Maintenance started) {
        return before.reason().equals(started.reason())
                && before.actor().equals(started.actor())
                && before.end().isPresent() == started.end().isPresent();
    }

    private static List<MaintenanceScope> scopes(MaintenanceRequest request) {
        return Stream.concat(
                        Stream.of(request.scope()), request.aliases().stream().map(MaintenanceScope::host))
                .toList();
    }

    private Maintenance startIfRoom(MaintenanceRequest request, Optional<Preview> preview, List<Maintenance> running) {
        String words = request.maxWait().isZero() ? "found " : "waiting for the end of ";
        running.stream()
                .filter(other -> !other.reason().equals(request.reason()))
                .forEach(other -> context.output().printMessage(words + MaintenanceView.describe(other)));
        preview.filter(seen -> seen.emptiedTotal() > 0 && !request.maxWait().isZero())
                .ifPresent(seen ->
                        context.output().printMessage("waiting for more serving instances of " + emptied(seen)));
        return client.maintenance().start(request);
    }

    private Maintenance startOrAsk(MaintenanceRequest plain, Optional<Preview> preview) {
        preview.filter(seen -> seen.emptiedTotal() > 0)
                .ifPresent(seen -> warn("this leaves no instance of " + emptied(seen)));
        Preview seen = preview.orElse(null);
        if (!options.yes
                && seen != null
                && seen.emptiedTotal() == seen.emptied().size()) {
            boolean empties = seen.emptiedTotal() > 0;
            if (empties) {
                confirm();
            }
            try {
                return client.maintenance()
                        .start(plain.keep(1).mayEmpty(seen.emptied()).confirmed(empties));
            } catch (MusterException e) {
                if (e.reason() != Reason.CONFLICT) {
                    throw e;
                }
                warn(e.detail());
            }
        }
        confirm();
        return client.maintenance().start(plain.confirmed(true));
    }

    private void confirm() {
        if (!options.yes && !context.console().confirms("Start the maintenance?")) {
            throw new CliException(ExitCode.REFUSED, "nothing was changed: confirm it with --yes");
        }
    }

    private MaintenanceRequest withAliases(MaintenanceRequest request) {
        HostAliases found = aliases(request, context.settings().timeout());
        if (!found.unanswered().isEmpty()) {
            throw new CliException(
                    ExitCode.ERROR,
                    "nothing was changed: " + unanswered(found)
                            + "; try again, raise --timeout, or give each name with --host instead of --aliases");
        }
        return request.aliases(
                Stream.concat(request.aliases().stream(), found.hosts().stream().map(Host::host))
                        .toList());
    }

    /**
     * Adds the addresses of the keeper's units as aliases. Only warns if the caller may not read the keepers, since it may still be allowed
     * to start maintenance.
     */
    private MaintenanceRequest withUnits(MaintenanceRequest request) {
        List<String> aliases = new ArrayList<>(request.aliases());
        try {
            UnitCoverage.find(client, names(request), Integer.MAX_VALUE).ifPresent(units -> {
                aliases.addAll(units.additions());
                units.missed(true).forEach(this::warn);
            });
        } catch (MusterException e) {
            if (e.reason() != Reason.PERMISSION_DENIED) {
                throw e;
            }
            warn(UNKNOWN_UNITS + e.detail());
        }
        return request.aliases(aliases);
    }

    private void warnOfUnits(MaintenanceRequest request) {
        try {
            UnitCoverage.find(client, names(request), RegisteredKeeper.MAX_SERVICES_FOR_A_WARNING)
                    .ifPresent(units -> units.missed(false).forEach(this::warn));
        } catch (MusterException e) {
            warn(UNKNOWN_UNITS + e.detail());
        }
    }

    /**
     * Warns if the host runs a registry node. Playbooks rely on {@code --keep} and {@code --wait} to update hosts in parallel, but these
     * options count only instances, not nodes.
     */
    private void warnOfNodes(MaintenanceRequest request) {
        List<String> names =
                names(request).stream().map(RunningMaintenance::comparable).toList();
        try {
            client.cluster().members().stream()
                    .filter(member -> Stream.of(member.address(), member.raftAddress())
                            .map(address -> HostAndPort.fromString(address).getHost())
                            .map(RunningMaintenance::comparable)
                            .anyMatch(names::contains))
                    .forEach(member -> warn("this host runs node " + member.node()
                            + ", which --keep and --wait do not count; reboot only one host with a node at a time,"
                            + " and only while 'muster status' exits with 0"));
        } catch (MusterException e) {
            warn("it is not known whether this host runs a node: " + e.detail());
        }
    }

    private void warnOfAliases(MaintenanceRequest request) {
        try {
            HostAliases found = aliases(request, LOOKUP_TIME);
            List<String> uncovered = found.hosts().stream()
                    .filter(host -> host.health().serving() > 0
                            || host.health().instances() > host.health().inMaintenance())
                    .map(Host::host)
                    .toList();
            if (!uncovered.isEmpty()) {
                warn("instances under other names of this host stay in service: " + String.join(", ", uncovered)
                        + "; cover them with --aliases");
            }
            if (!found.unanswered().isEmpty()) {
                warn("the host may have further names: " + unanswered(found));
            }
        } catch (MusterException e) {
            warn("the host may have further names, because the search has failed: " + e.detail());
        }
    }

    private HostAliases aliases(MaintenanceRequest request, Duration limit) {
        return HostAliases.find(context, client, names(request), limit);
    }

    private static List<String> names(MaintenanceRequest request) {
        return scopes(request).stream().map(MaintenanceScope::host).toList();
    }

    private static String unanswered(HostAliases found) {
        return "the name service has failed for " + found.unanswered().size() + " of the hosts ("
                + found.unanswered().get(0) + ")";
    }

    private void warnOfUnusedNames(MaintenanceRequest request) {
        for (MaintenanceScope name : scopes(request)) {
            if (client.maintenance().preview(name).instances() == 0) {
                warn(name + " has no instance that you may read; compare the name with 'muster hosts ls'");
            }
        }
    }

    private void warnOfNoInstance(MaintenanceScope scope) {
        warn("it covers no instance that you may read; compare the name with "
                + (scope.host().isEmpty()
                        ? "'muster services ls'"
                        : "'muster hosts ls', since a name does not cover its addresses"));
        if (scope.host().isEmpty()) {
            SimilarServices.suggest(client, context.settings().namespaceOrDefault(), scope.service())
                    .ifPresent(context.output()::printMessage);
        }
    }

    private static String emptied(Preview preview) {
        return MaintenanceView.andMore(
                String.join(", ", preview.emptied()),
                preview.emptiedTotal() - preview.emptied().size());
    }

    private void warn(String text) {
        context.output().printMessage("warning: " + text);
    }
}
