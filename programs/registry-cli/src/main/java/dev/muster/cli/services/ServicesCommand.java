// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import dev.muster.cli.checker.MissingCheckers;
import dev.muster.cli.context.CliException;
import dev.muster.cli.context.CommandSettings;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.Converters.Target;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.context.MomentArgument;
import dev.muster.cli.output.FleetView;
import dev.muster.cli.output.InstanceView;
import dev.muster.cli.output.MaintenanceView;
import dev.muster.cli.output.Output;
import dev.muster.cli.output.ServiceListView;
import dev.muster.cli.output.WriteView;
import dev.muster.client.Change;
import dev.muster.client.Consistency;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceSelector;
import dev.muster.client.LookupQuery;
import dev.muster.client.LookupResult;
import dev.muster.client.MusterClient;
import dev.muster.client.Position;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceQuery;
import dev.muster.client.ServiceSummary;
import dev.muster.client.WriteResult;
import dev.muster.config.DurationText;
import dev.muster.host.StopSignal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code muster services}: reads and changes services and their instances. */
@Command(
        name = "services",
        addMethodSubcommands = false,
        header = "Reads and changes the list of services and their instances.")
public final class ServicesCommand {
    public static final String CONSISTENCY_HELP =
            "How fresh the answer must be: linearizable, bounded=DURATION, or local: the state of the "
                    + "node that answers. Default: linearizable";
    private static final String SELECTOR_HELP =
            "Only instances whose metadata meets all conditions: KEY=VALUE, KEY!=VALUE, "
                    + "KEY (present) or !KEY (missing), separated by commas. Version and zone: version==VALUE, zone!==VALUE.";
    private static final String NONE_SELECTED = "no instance matches the selector";
    private static final String AT_HELP = "Shows the state at this revision, this duration ago, or at a time such as "
            + "2026-11-22T03:00:00Z. The retained events limit how far back.";

    private final Context context;

    public ServicesCommand(Context context) {
        this.context = context;
    }

    @Command(
            name = "ls",
            header = "Lists the services.",
            description = "Lists all namespaces, unless --namespace is given.")
    int ls(
            @Option(
                            names = {"-l", "--selector"},
                            paramLabel = "CONDITIONS",
                            defaultValue = "",
                            description = SELECTOR_HELP)
                    String selector,
            @Option(
                            names = "--consistency",
                            paramLabel = "LEVEL",
                            defaultValue = "linearizable",
                            description = CONSISTENCY_HELP)
                    Consistency consistency,
            @Option(names = "--at", paramLabel = "REVISION|10m|TIME", description = AT_HELP) @Nullable
                    MomentArgument at,
            @Option(
                            names = "--health",
                            description =
                                    "Shows the worst services first, also those that have lost all instances, with versions and zones. "
                                            + FleetReports.COLUMNS_HELP)
                    boolean health,
            @Option(
                            names = "--troubled",
                            description = "As --health, without services that are healthy or in maintenance.")
                    boolean troubled) {
        if (health || troubled) {
            if (at != null) {
                throw new CliException(
                        ExitCode.INVALID, "--at: only without --health and --troubled, which show the present");
            }
            if (!selector.isEmpty()) {
                throw new CliException(
                        ExitCode.INVALID,
                        "--selector: only without --health and --troubled, which judge whole services");
            }
            FleetView.services(
                    context.output(),
                    FleetReports.read(
                            context,
                            fleet -> fleet.services(context.settings().namespace(), consistency),
                            service -> !troubled || service.health().condition().isTrouble()));
            return ExitCode.OK.number();
        }
        return context.withClient(client -> {
                    ServiceQuery query = ServiceQuery.all()
                            .namespace(context.settings().namespace())
                            .consistency(consistency)
                            .selector(selector);
                    List<ServiceSummary> services = client.services(at == null ? query : query.at(at.toMoment()))
                            .toList();
                    Output output = context.output();
                    warnAbout(selector);
                    output.list(ServiceListView.COLUMNS, services, () -> ServiceListView.document(services));
                    if (services.isEmpty()) {
                        output.printMessage(selector.isEmpty() ? "there are no services" : NONE_SELECTED);
                    }
                    if (at == null && output.isTable()) {
                        FleetReports.mentionLosses(context, client, consistency);
                        MaintenanceView.mention(
                                output,
                                RunningMaintenance.read(
                                        client, context.settings().namespace()));
                    }
                    return ExitCode.OK;
                })
                .number();
    }

    @Command(
            name = "get",
            header = "Shows the instances of a service.",
            description = "Shows the instances that serve, or one instance of any status. Exits with 4 if no "
                    + "instance has this id.")
    int get(
            @Parameters(paramLabel = "SERVICE[/ID]", description = "The service, or one instance of it.") Target target,
            @Option(names = "--all", description = "Includes instances that do not serve.") boolean all,
            @Option(
                            names = {"-l", "--selector"},
                            paramLabel = "CONDITIONS",
                            defaultValue = "",
                            description = SELECTOR_HELP)
                    String selector,
            @Option(
                            names = "--consistency",
                            paramLabel = "LEVEL",
                            defaultValue = "linearizable",
                            description = CONSISTENCY_HELP)
                    Consistency consistency,
            @Option(names = "--at", paramLabel = "REVISION|10m|TIME", description = AT_HELP) @Nullable
                    MomentArgument at) {
        LookupQuery query = LookupQuery.of(target.service())
                .id(target.id())
                .selector(selector)
                .consistency(consistency);
        LookupQuery lookup = all || !target.id().isEmpty() ? query.withNotServing() : query;
        return context.withClient(client -> show(client, target, at == null ? lookup : lookup.at(at.toMoment())))
                .number();
    }

    @Command(
            name = "register",
            header = "Registers an instance.",
            customSynopsis = "muster services register [OPTIONS] --endpoint [NAME=]PROTOCOL://HOST:PORT... SERVICE/ID",
            description = {
                "Without --hold, the instance has no lease and stays registered until it is deregistered.",
                "With --hold, it stays registered while this command runs. Ctrl-C deregisters it."
            })
    int register(
            @Parameters(paramLabel = "SERVICE/ID", description = "The service and the id of the instance.")
                    InstanceKey key,
            @Mixin InstanceOptions instance,
            @Option(names = "--hold", description = "Keeps the instance registered in a session until Ctrl-C.")
                    boolean hold,
            @Option(
                            names = "--ttl",
                            paramLabel = "DURATION",
                            description =
                                    "With --hold: how long the instance stays registered after this command is killed, "
                                            + "1s to 1h. Default: 10s")
                    @Nullable
                    Duration ttl,
            @Option(
                            names = "--crash-detection",
                            paramLabel = "on|off",
                            description =
                                    "With --hold: whether callers stop getting the instance within a second after this command is killed, if half of its service still serves. Default: on, unless --ttl is given")
                    @Nullable
                    String crashDetection) {
        ServiceInstance wanted = instance.apply(ServiceInstance.of(key));
        if (hold && instance.hasCheck()) {
            throw new CliException(
                    ExitCode.INVALID, "--check: only without --hold (checkers ignore instances with a lease)");
        }
        if (hold) {
            Duration sessionTtl = ttl == null ? HeldRegistration.DEFAULT_TTL : ttl;
            CommandSettings settings =
                    context.settings().withCrashDetection(crashDetection == null ? ttl == null : isOn(crashDetection));
            return context.callWithClient(
                            settings, sessionTtl, client -> new HeldRegistration(context, client).run(wanted))
                    .number();
        }
        if (ttl != null || crashDetection != null) {
            throw new CliException(
                    ExitCode.INVALID,
                    (ttl == null ? "--crash-detection" : "--ttl")
                            + ": only with --hold (without it there is no lease)");
        }
        return context.withClient(client -> {
                    WriteResult result = client.writeDirect(Change.register(wanted));
                    showRegistered(key, result);
                    MissingCheckers.of(
                                    client, Stream.of(wanted.namespace(full(key).namespace())))
                            .forEach(warning -> context.output().printMessage("warning: " + warning));
                    return ExitCode.OK;
                })
                .number();
    }

    private static boolean isOn(String crashDetection) {
        return switch (crashDetection) {
            case "on" -> true;
            case "off" -> false;
            default ->
                throw new CliException(
                        ExitCode.INVALID, "--crash-detection: " + crashDetection + " (expected: on or off)");
        };
    }

    @Command(name = "deregister", header = "Deregisters an instance.")
    int deregister(
            @Parameters(paramLabel = "SERVICE/ID", description = "The service and the id of the instance.")
                    InstanceKey key,
            @Option(
                            names = "--incarnation",
                            paramLabel = "NUMBER",
                            defaultValue = "0",
                            description = "Only this incarnation. Default: the registered one.")
                    long incarnation) {
        int exitCode = write(new Change.Deregister(key, incarnation), "deregistered");
        if (full(key).equals(InstanceKey.of("locks", key.service(), "holder"))) {
            context.output()
                    .printMessage("note: the lock " + key.service()
                            + " is granted again only when its holder has stopped or its time is over; if you know that the holder has"
                            + " stopped, 'muster locks revoke " + key.service() + " --now' skips the wait");
        }
        return exitCode;
    }

    @Command(
            name = "remove",
            header = "Deregisters all instances of a service.",
            description =
                    "Asks first; without a terminal it exits with 4, as it does if the service has no instances. "
                            + "Instances that are registered after the question stay. Needs the permissions read and register on the service.")
    int remove(
            @Parameters(paramLabel = "SERVICE", description = "The service.") String service,
            @Option(names = "--yes", description = "Does not ask.") boolean yes) {
        return context.run(client -> new ServiceRemoval(context, client).run(service, yes));
    }

    @Command(
            name = "update",
            header = "Changes the status, the weight or the metadata of an instance.",
            description = "Values that are not given stay unchanged. A drain, a weight and metadata stay when "
                    + "the same process registers again; another --status ends the drain.")
    int update(
            @Parameters(paramLabel = "SERVICE/ID", description = "The service and the id of the instance.")
                    InstanceKey key,
            @Mixin UpdateOptions update,
            @Option(
                            names = "--incarnation",
                            paramLabel = "NUMBER",
                            defaultValue = "0",
                            description = "Only this incarnation. Default: the registered one.")
                    long incarnation,
            @Option(
                            names = "--if-revision",
                            paramLabel = "REVISION",
                            defaultValue = "0",
                            description = "Only if the last change of the instance has this revision. Default: always.")
                    long expectedRevision) {
        return write(new Change.Update(key, update.toUpdate(), incarnation, expectedRevision), "updated");
    }

    @Command(
            name = "watch",
            header = "Prints each change of a service's instances.",
            description = "Prints the current instances, and then each change until Ctrl-C. Continues with another "
                    + "node after a failure. Several changes in quick succession may be printed as one.")
    int watch(
            @Parameters(paramLabel = "SERVICE", description = "The service.") String service,
            @Option(
                            names = "--count",
                            paramLabel = "NUMBER",
                            description = "Stops after this number of changes; the first list does not count.")
                    @Nullable
                    Long count,
            @Option(names = "--for", paramLabel = "DURATION", description = "Stops after this time.") @Nullable
                    Duration length) {
        if (count != null && count < 1) {
            throw new CliException(ExitCode.INVALID, "--count: " + count + " (expected: 1 or more)");
        }
        return context.withClient(client -> new ServiceWatchPrinter(context, client)
                        .run(
                                service,
                                count == null ? Long.MAX_VALUE : count,
                                length == null ? StopSignal.UNLIMITED : length))
                .number();
    }

    private ExitCode show(MusterClient client, Target target, LookupQuery query) {
        boolean byId = !target.id().isEmpty();
        LookupResult result = client.lookup(query);
        String namespace = context.settings().namespaceOrDefault();
        Optional<String> similar = !result.known()
                        && query.moment().isEmpty()
                        && (byId || context.output().isTable())
                ? SimilarServices.suggest(client, namespace, target.service())
                : Optional.empty();
        if (byId && result.instances().isEmpty()) {
            throw new CliException(
                    ExitCode.REFUSED,
                    namespace + "/" + target.service() + "/" + target.id()
                            + " is not registered: "
                            + similar.map(question -> "the service has no instances; " + question)
                                    .orElse("see with 'muster services get " + target.service()
                                            + " --all' which ones are"));
        }
        Output output = context.output();
        warnAbout(query.selector());
        output.list(
                InstanceView.COLUMNS,
                result.instances(),
                () -> InstanceView.document(namespace, target.service(), result));
        if (output.isTable()) {
            explain(output, namespace + "/" + target.service(), result);
            similar.ifPresent(output::printMessage);
            if (!query.selector().isEmpty()
                    && result.known()
                    && result.instances().isEmpty()
                    && result.notServing() == 0) {
                output.printMessage(NONE_SELECTED);
            }
        }
        return ExitCode.OK;
    }

    /** Prints the selector's warning, if any. Parsing cannot fail, because the client has already accepted the selector. */
    private void warnAbout(String selector) {
        InstanceSelector.parse(selector)
                .warning()
                .ifPresent(warning -> context.output().printMessage("warning: " + warning));
    }

    private static void explain(Output output, String service, LookupResult result) {
        output.printMessage(service + " at revision "
                + Long.toUnsignedString(result.position().revision()) + ", age " + DurationText.human(result.age()));
        if (!result.known()) {
            output.printMessage("no instance is registered");
        } else if (result.notServing() > 0) {
            output.printMessage(result.notServing() + " more do not serve: show them with --all");
        }
        if (result.held() > 0) {
            output.printMessage(
                    result.held() + " of them ran out of time and are kept listed for now, because too many of"
                            + " this service did at once");
        }
    }

    private void showRegistered(InstanceKey key, WriteResult result) {
        InstanceKey full = full(key);
        String incarnation = Long.toUnsignedString(result.incarnation());
        String revision = revision(result.position());
        context.output()
                .result(
                        "registered " + full + ": incarnation " + incarnation + ", revision " + revision,
                        List.of(incarnation, revision),
                        () -> WriteView.registered(full, result.position(), result.incarnation()));
    }

    private int write(Change change, String done) {
        return context.withClient(client -> {
                    WriteResult result = change instanceof Change.Update update
                            ? OperatorUpdate.write(client, update, context.console()::printMessage)
                            : client.writeDirect(change);
                    Position position = result.position();
                    InstanceKey full = full(change.key());
                    context.output()
                            .result(
                                    done + " " + full + ": revision " + revision(position),
                                    List.of(revision(position)),
                                    () -> WriteView.written(full, position));
                    if (change instanceof Change.Update update) {
                        OperatorUpdate.note(client, update)
                                .ifPresent(note -> context.output().printMessage("note: " + note));
                    }
                    return ExitCode.OK;
                })
                .number();
    }

    private InstanceKey full(InstanceKey key) {
        return InstanceKey.of(context.settings().namespaceOrDefault(), key.service(), key.id());
    }

    private static String revision(Position position) {
        return Long.toUnsignedString(position.revision());
    }
}
