// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.keeper;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.manifest.ProgramRecognizer;
import dev.muster.cli.manifest.Protocol;
import dev.muster.cli.output.Format;
import dev.muster.cli.output.IncidentView;
import dev.muster.cli.output.Output;
import dev.muster.cli.output.ReleaseView;
import dev.muster.cli.output.TerminalText;
import dev.muster.cli.output.UnitView;
import dev.muster.cli.process.ExternalProgram;
import dev.muster.config.FileProblem;
import dev.muster.host.control.Attribution;
import dev.muster.host.control.ControlAnswer;
import dev.muster.host.control.IncidentList;
import dev.muster.host.control.ReleaseList;
import dev.muster.host.control.Request;
import dev.muster.host.control.Request.Action;
import dev.muster.host.control.Request.RolloutOptions;
import dev.muster.host.control.UnitList;
import dev.muster.host.control.UnitStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Unmatched;

/** {@code muster keeper}: shows and controls the units of the keeper on this host. */
@Command(
        name = "keeper",
        header = "Controls the keeper of this host, which supervises processes.",
        description = "Each manifest of the keeper defines a unit. The effect of these commands persists when "
                + "the keeper restarts. Only the user that runs the keeper can use them.",
        subcommands = {KeeperCommand.Run.class, KeeperCommand.Validate.class})
public final class KeeperCommand {
    private static final String UNIT_HELP = "The unit, or a manifest with copies: then each copy in turn.";
    private static final String MANIFEST_HELP = "The name of its manifest, which includes all copies.";
    private static final String DRY_RUN_HELP = "Prints the changes and makes none. Ends with 10 if there are some.";
    private static final String FORCE_HELP =
            "Stops old processes even if the registry or a proxy does not confirm the switch. Calls may fail.";
    private static final String NO_WAIT_HELP = "Returns as soon as the keeper has accepted the command.";
    private static final String READY_HELP =
            "Returns when the process is ready. Fails if it ends before that, or is not "
                    + "ready within the 'start' time of the unit; the keeper continues to try.";
    private static final String DEFAULT_DATA = "/var/lib/muster-keeper";

    private final Context context;

    @Option(
            names = "--data",
            scope = ScopeType.INHERIT,
            paramLabel = "DIRECTORY",
            defaultValue = "${env:MUSTER_KEEPER_DATA:-" + DEFAULT_DATA + "}",
            description = "The data directory of the keeper. Default: MUSTER_KEEPER_DATA, or " + DEFAULT_DATA)
    private @Nullable Path data;

    public KeeperCommand(Context context) {
        this.context = context;
    }

    @Command(
            name = "init",
            header = "Prints a manifest for a jar, a directory for Node.js or Quarkus, or a command.",
            description = {
                "Recognizes Spring Boot, Actuator, their gRPC servers and Quarkus without running the jar. Any other program gets its port in the "
                        + "variable PORT, and for '$PORT' in an argument. A command runs in the current directory. "
                        + "Needs no keeper.",
                "Example: muster keeper init orders.jar --hosts delta,epsilon > orders.yaml",
                "Example: muster keeper init --name reports -- gunicorn --bind '0.0.0.0:$PORT' app:app"
            })
    int init(
            @Option(
                            names = "--name",
                            paramLabel = "SERVICE",
                            description = "The name of the service. Default: that of the application or its file")
                    @Nullable
                    String name,
            @Option(
                            names = "--hosts",
                            split = ",",
                            paramLabel = "HOST",
                            description = "The destinations for ssh to which 'muster deploy' brings the service.")
                    @Nullable
                    List<String> hosts,
            @Option(
                            names = "--protocol",
                            paramLabel = "PROTOCOL",
                            description =
                                    "What the program serves: http, grpc, or none for a program without a port. Default: what the jar shows, or else http")
                    @Nullable
                    Protocol protocol,
            @Parameters(
                            arity = "1..*",
                            paramLabel = "PROGRAM",
                            description = "The jar, directory or program, and its arguments. Write -- before options.")
                    List<String> words) {
        ProgramRecognizer programs = new ProgramRecognizer(
                Path.of("").toAbsolutePath(),
                context.environment().getOrDefault("PATH", ""),
                warning -> context.console().printMessage("warning: " + warning));
        context.console()
                .data(programs.draft(
                                words,
                                Optional.ofNullable(name),
                                context.namespaceOption(),
                                Optional.ofNullable(protocol))
                        .onHosts(hosts == null ? List.of() : hosts)
                        .text());
        return ExitCode.OK.number();
    }

    @Command(name = "ps", header = "Lists the units and their state.")
    int ps() {
        Output output = context.output();
        boolean isForPerson = output.isTableOnTerminal();
        Reply<UnitList> reply = socket().send(
                        isForPerson || context.settings().format() == Format.JSON
                                ? Request.Ps.WITH_MAINTENANCE
                                : Request.Ps.PLAIN);
        UnitList answer = reply.answer();
        List<UnitStatus> units = answer.units();
        output.list(
                isForPerson ? UnitView.forTerminal() : output.isTable() ? UnitView.withMemory() : UnitView.COLUMNS,
                units,
                reply::json);
        units.stream().flatMap(UnitView::remarks).map(TerminalText::line).forEach(output::printMessage);
        if (units.isEmpty()) {
            output.printMessage(
                    "the keeper has no units: copy manifests into its folder and run 'muster keeper apply'");
        }
        if (answer.shutDown().orElse(false)) {
            output.printMessage("the keeper has shut down its units; the next keeper starts them");
        }
        String registry = answer.registry();
        if (!registry.isEmpty()) {
            output.printMessage(registry);
        }
        return ExitCode.OK.number();
    }

    @Command(
            name = "apply",
            header = "Reads the manifests again, and deploys what has changed.",
            description = "Prints the changes, starts new units, and replaces changed ones in turn, like 'replace'. "
                    + "Stops at the first failure. An invalid manifest changes nothing.")
    int apply(
            @Option(names = "--dry-run", description = DRY_RUN_HELP) boolean dryRun,
            @Option(names = "--prune", description = "Also stops and removes the units that have no manifest.")
                    boolean prune,
            @Option(names = "--force", description = FORCE_HELP) boolean force) {
        return rollouts().run(new Request.Apply(prune, options(dryRun, force))).number();
    }

    @Command(
            name = "replace",
            header = "Replaces the process of a unit by one of its present manifest.",
            description = "Starts the new process, waits until it is ready, switches the list and the routes, and "
                    + "drains and stops the old process. If the new process fails, the old one serves on. A unit whose "
                    + "processes cannot overlap is stopped first, and returns to its former manifest after a failure.")
    int replace(
            @Parameters(paramLabel = "UNIT", description = UNIT_HELP) String unit,
            @Option(names = "--dry-run", description = DRY_RUN_HELP) boolean dryRun,
            @Option(names = "--force", description = FORCE_HELP) boolean force) {
        return rollouts().run(new Request.Replace(unit, options(dryRun, force))).number();
    }

    @Command(
            name = "history",
            header = "Lists the releases of a manifest on this host, the newest first.",
            description = "A release is a manifest with the files of its program. The one in force is 'current', "
                    + "'unready', 'stopped', or 'partial' if only some copies have it. The others are 'earlier', "
                    + "'withdrawn' by a rollback, or 'failed'.")
    int history(
            @Parameters(paramLabel = "UNIT", description = MANIFEST_HELP) String unit,
            @Option(names = "--wait", description = "First waits for the end of a running deployment.") boolean wait) {
        Reply<ReleaseList> reply = rollouts().releases(new Request.History(unit, wait));
        ReleaseView.print(unit, reply.answer(), reply.json(), context.output());
        return ExitCode.OK.number();
    }

    @Command(
            name = "rollback",
            header = "Returns a unit to its previous release.",
            description = "Puts the former manifest back into its file, and deploys it like 'replace', but without "
                    + "'before'. Chooses the newest 'earlier' release of 'history', so a second rollback goes further "
                    + "back. Changes nothing if the files of that release are gone or changed.")
    int rollback(
            @Parameters(paramLabel = "UNIT", description = MANIFEST_HELP) String unit,
            @Option(
                            names = "--to",
                            paramLabel = "RELEASE",
                            description = "Another release that has served on this host, also a withdrawn one.")
                    @Nullable
                    String release,
            // With this option, hosts.sh takes back the first deployment of a service.
            @Option(names = "--remove", hidden = true) boolean remove,
            @Option(names = "--dry-run", description = DRY_RUN_HELP) boolean dryRun,
            @Option(names = "--force", description = FORCE_HELP) boolean force) {
        return rollouts()
                .run(new Request.Rollback(unit, Optional.ofNullable(release), remove, options(dryRun, force)))
                .number();
    }

    @Command(
            name = "cancel",
            header = "Ends a running 'apply', 'replace' or 'rollback'.",
            description = "The present unit returns to its former manifest, unless its new process has taken over. "
                    + "Returns at once.")
    int cancel() {
        Reply<ControlAnswer> reply = socket().send(new Request.Cancel());
        context.output().result(reply.answer().said(), List.of(), reply::json);
        return ExitCode.OK.number();
    }

    @Command(
            name = "shutdown",
            header = "Drains and stops all units until the next keeper starts.",
            description = "Each unit stops after those that depend on it. Returns when all are down. "
                    + "The keeper itself runs until it is ended.")
    int shutdown() {
        rollouts().shutDown();
        String sentence = "all units are down; the next keeper starts them";
        context.output().result(sentence, List.of(), new ControlAnswer(sentence)::toJson);
        return ExitCode.OK.number();
    }

    @Command(name = "start", header = "Starts a unit and resets its restart budget.", description = READY_HELP)
    int start(
            @Parameters(paramLabel = "UNIT", description = UNIT_HELP) String unit,
            @Option(names = "--no-wait", description = NO_WAIT_HELP) boolean noWait) {
        return sendAndAwaitReady(Action.START, unit, noWait);
    }

    @Command(
            name = "stop",
            header = "Stops a unit; it stays stopped until it is started.",
            description = "Returns when the process has ended. This takes at most the 'drain' and 'grace' times of "
                    + "the unit.")
    int stop(
            @Parameters(paramLabel = "UNIT", description = UNIT_HELP) String unit,
            @Option(names = "--no-wait", description = NO_WAIT_HELP) boolean noWait) {
        return sendInTurn(new Request.Control(Action.STOP, unit), (copy, answer) -> {
            if (!noWait && answer.longestMillis().isPresent()) {
                new UnitWaiter(context, socket(), copy).awaitDown(longest(answer));
            }
        });
    }

    @Command(name = "restart", header = "Stops a unit and starts it again.", description = READY_HELP)
    int restart(
            @Parameters(paramLabel = "UNIT", description = UNIT_HELP) String unit,
            @Option(names = "--no-wait", description = NO_WAIT_HELP) boolean noWait) {
        return sendAndAwaitReady(Action.RESTART, unit, noWait);
    }

    @Command(name = "reload", header = "Runs the check of a unit and then its reload command.")
    int reload(@Parameters(paramLabel = "UNIT", description = UNIT_HELP) String unit) {
        return sendInTurn(new Request.Control(Action.RELOAD, unit));
    }

    @Command(
            name = "pause",
            header = "Suspends the supervision of a unit for some time.",
            description = "Until the time is over, the keeper does not start the process when it ends, and does not "
                    + "kill it when it hangs.")
    int pause(
            @Parameters(paramLabel = "UNIT", description = UNIT_HELP) String unit,
            @Option(
                            names = "--for",
                            paramLabel = "DURATION",
                            defaultValue = "10m",
                            description = "The length of the pause, up to 1d. Default: 10m")
                    Duration length) {
        return sendInTurn(new Request.Pause(unit, length.toMillis()));
    }

    @Command(name = "resume", header = "Ends a pause.")
    int resume(@Parameters(paramLabel = "UNIT", description = UNIT_HELP) String unit) {
        return sendInTurn(new Request.Control(Action.RESUME, unit));
    }

    @Command(
            name = "reset-memory",
            header = "Forgets the sizes that memory errors have raised.",
            description = "The next start of the unit has its configured sizes, and each kind of error has its whole "
                    + "budget again. The running process stays.")
    int resetMemory(@Parameters(paramLabel = "UNIT", description = UNIT_HELP) String unit) {
        return sendInTurn(new Request.Control(Action.RESET_MEMORY, unit));
    }

    @Command(name = "logs", header = "Prints the last lines of the log of a unit.")
    int logs(
            @Parameters(paramLabel = "UNIT", description = UNIT_HELP) String unit,
            @Option(
                            names = "--lines",
                            paramLabel = "NUMBER",
                            description = "The maximum number of lines, 1 to 10000. Default: 100, or all with --failed")
                    @Nullable
                    Integer lines,
            @Option(names = "--failed", description = "Prints the log of the last failed deployment instead.")
                    boolean failed,
            @Option(
                            names = {"-f", "--follow"},
                            description = "Goes on with new lines, also of later processes, until Ctrl-C.")
                    boolean follow) {
        int count = lines == null ? 100 : lines;
        if (count < 1 || count > 10_000) {
            throw CliException.invalid("--lines: " + count, "1 to 10000");
        }
        if (failed && follow) {
            throw CliException.invalid("--failed with --follow", "only one of them");
        }
        LogPrinter printer = new LogPrinter(context, socket(), unit);
        if (failed) {
            printer.printFailed(lines == null ? Integer.MAX_VALUE : count);
        } else {
            printer.print(count, follow);
        }
        return ExitCode.OK.number();
    }

    @Command(name = "incidents", header = "Lists the incidents of the units, the newest last.")
    int incidents(
            @Option(names = "--unit", paramLabel = "UNIT", description = "Only incidents of this unit.") @Nullable
                    String unit,
            @Option(
                            names = "--limit",
                            paramLabel = "NUMBER",
                            defaultValue = "20",
                            description = "The maximum number of incidents, the newest ones, 1 to 1000. Default: 20")
                    int limit) {
        Reply<IncidentList> reply = socket().send(new Request.Incidents(Optional.ofNullable(unit), limit));
        IncidentView.print(reply.answer(), reply.json(), context.output());
        IncidentView.lastMemoryError(reply.answer())
                .flatMap(this::wayToTheDump)
                .ifPresent(context.output()::printMessage);
        return ExitCode.OK.number();
    }

    @Command(name = "incident", header = "Prints an incident and the path of the incident bundle.")
    int incident(@Parameters(paramLabel = "ID", description = "The id, as 'incidents' shows it.") String id) {
        Reply<IncidentList> reply = socket().send(new Request.Incident(id));
        IncidentList answer = reply.answer();
        Output output = context.output();
        IncidentView.print(answer, reply.json(), output);
        String bundle = answer.bundle().orElse("");
        output.printMessage(bundle.isEmpty() ? "it has no bundle" : "bundle: " + bundle);
        if (HeapReport.hasDump(bundle)) {
            output.printMessage(HeapReport.hint(id));
        } else if (bundle.isEmpty()) {
            IncidentView.lastMemoryError(answer).map(HeapReport::pending).ifPresent(output::printMessage);
        } else if (IncidentView.lastMemoryError(answer).isPresent()) {
            output.printMessage(HeapReport.missing(id, bundle));
        }
        return ExitCode.OK.number();
    }

    @Command(
            name = "heap",
            header = "Shows what holds the memory in the heap dump of an incident.",
            description =
                    "Prints the fields and classes that lead to most of the heap, and no values. The analysis runs in "
                            + "this command; a path needs no keeper.")
    int heap(
            @Parameters(
                            paramLabel = "ID|PATH",
                            description =
                                    "The id of an incident, the directory of a bundle, or a file *.hprof or *.hprof.gz.")
                    String source) {
        boolean isPath = source.contains("/")
                || source.endsWith(".hprof")
                || source.endsWith(".gz")
                || Files.exists(Path.of(source));
        String path = isPath ? source : bundleOf(source);
        if (path.isEmpty()) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "incident " + source + " has no bundle (expected: a memory error whose bundle is still kept); "
                            + HeapReport.WHEN + "; " + HeapReport.OTHER_DUMPS);
        }
        HeapReport.print(Path.of(path), context.output());
        return ExitCode.OK.number();
    }

    /**
     * Returns the hint about an incident's heap dump; empty if the keeper cannot be asked. The list is already printed, so a keeper that
     * has exited meanwhile must not change the exit code.
     */
    private Optional<String> wayToTheDump(String id) {
        try {
            String bundle = bundleOf(id);
            if (bundle.isEmpty()) {
                return Optional.of(HeapReport.pending(id));
            }
            return Optional.of(HeapReport.hasDump(bundle) ? HeapReport.hint(id) : HeapReport.missing(id, bundle));
        } catch (CliException unknown) {
            return Optional.empty();
        }
    }

    /** Returns the folder of an incident's bundle; empty if it has none. */
    private String bundleOf(String id) {
        return socket().send(new Request.Incident(id)).answer().bundle().orElse("");
    }

    /**
     * Sends the action and waits until the unit is ready. Waits only if the answer has the sequence number of the process start to
     * wait for.
     */
    private int sendAndAwaitReady(Action action, String unit, boolean noWait) {
        return sendInTurn(new Request.Control(action, unit), (copy, answer) -> {
            if (!noWait && answer.start().isPresent()) {
                new UnitWaiter(context, socket(), copy)
                        .awaitReady(answer.start().get(), longest(answer));
            }
        });
    }

    private static Duration longest(ControlAnswer answer) {
        return Duration.ofMillis(answer.longestMillis().orElseThrow());
    }

    private int sendInTurn(Request.ForUnit<ControlAnswer> request) {
        return sendInTurn(request, (copy, answer) -> {});
    }

    /** Sends the request to the unit, or to each of its copies in turn. Stops at the first copy that fails. */
    private int sendInTurn(Request.ForUnit<ControlAnswer> request, BiConsumer<String, ControlAnswer> await) {
        socket().sendToCopies(request, (unit, reply) -> {
            ControlAnswer answer = reply.answer();
            answer.remark().ifPresent(context.output()::printMessage);
            await.accept(unit, answer);
            context.output().result(answer.said(), List.of(unit), reply::json);
        });
        return ExitCode.OK.number();
    }

    private RolloutOptions options(boolean dryRun, boolean force) {
        return new RolloutOptions(dryRun, force, Attribution.of(context.environment()));
    }

    private RolloutClient rollouts() {
        return new RolloutClient(context, socket());
    }

    /**
     * Returns what {@code ps} shows for the keeper with this data folder; empty if no keeper has ever used the folder.
     *
     * @throws IOException if the keeper does not answer
     */
    public static Optional<UnitList> state(Path data) throws IOException {
        try (Stream<Path> files = Files.isDirectory(data) ? Files.list(data) : Stream.empty()) {
            if (files.allMatch(file -> file.endsWith("lost+found"))) {
                return Optional.empty();
            }
            return Optional.of(
                    new KeeperSocket(data).send(Request.Ps.WITH_EXPOSURE).answer());
        } catch (CliException e) {
            throw new IOException(e.getMessage(), e);
        } catch (IOException e) {
            throw new IOException(FileProblem.text(e), e);
        }
    }

    /** Returns the data folder of the keeper if no option names another one. */
    public static Path dataFolder(Map<String, String> environment) {
        return Path.of(environment.getOrDefault("MUSTER_KEEPER_DATA", DEFAULT_DATA));
    }

    private KeeperSocket socket() {
        return new KeeperSocket(data == null ? Path.of(DEFAULT_DATA) : data);
    }

    /** {@code muster keeper run}. The launcher {@code bin/muster} starts the keeper for it; this class only adds it to the help. */
    @Command(
            name = "run",
            header = "Runs the keeper; 'muster keeper run --help' shows its options.",
            customSynopsis = "muster keeper run [OPTIONS]")
    static final class Run implements Callable<Integer> {
        @Unmatched
        private List<String> arguments = new ArrayList<>();

        @Override
        public Integer call() {
            throw new ExternalProgram("the keeper", "keeper run").launcherRequired(arguments);
        }
    }

    /**
     * {@code muster keeper validate}. The launcher {@code bin/muster} starts a separate program for it; this class only adds it to the
     * help.
     */
    @Command(
            name = "validate",
            header = "Checks manifests before a keeper reads them.",
            customSynopsis = "muster keeper validate [-w FORMAT] FILE|DIRECTORY")
    static final class Validate implements Callable<Integer> {
        @Unmatched
        private List<String> arguments = new ArrayList<>();

        @Override
        public Integer call() {
            throw new ExternalProgram("the keeper", "keeper validate").launcherRequired(arguments);
        }
    }
}
