// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.diagnosis;

import dev.muster.cli.backup.RegisteredBackups;
import dev.muster.cli.backup.StaleBackupWarnings;
import dev.muster.cli.cluster.ClusterHealth;
import dev.muster.cli.cluster.ClusterNodes;
import dev.muster.cli.cluster.KeyspaceWarnings;
import dev.muster.cli.cluster.UpgradeHint;
import dev.muster.cli.context.CliException;
import dev.muster.cli.context.ClusterAvailability;
import dev.muster.cli.context.CommandSettings;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.context.GlobalOptions;
import dev.muster.cli.doctor.ClusterAnswers;
import dev.muster.cli.doctor.Doctor;
import dev.muster.cli.doctor.Finding;
import dev.muster.cli.doctor.Installation;
import dev.muster.cli.doctor.NodeSettings;
import dev.muster.cli.doctor.Severity;
import dev.muster.cli.keeper.KeeperCommand;
import dev.muster.cli.mirror.RegisteredSites;
import dev.muster.cli.output.BackupReports;
import dev.muster.cli.process.MemberProcess;
import dev.muster.client.Member;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.config.FileProblem;
import dev.muster.config.HostPort;
import dev.muster.config.UnreadableFileException;
import dev.muster.config.node.Settings;
import dev.muster.host.DaemonThreads;
import dev.muster.host.control.UnitList;
import dev.muster.host.control.UnitStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Examines this host and its cluster: finds the node on this host, asks the nodes, and gives everything to {@link Doctor}.
 * Connects only to the endpoints. Not thread-safe.
 */
final class HostExamination {
    private static final Path PROC = Path.of("/proc");

    private final Context context;
    private final Path file;
    private final CommandSettings given;
    private final Optional<NodeSettings> node;
    private final Optional<ProcessHandle> process;
    private final List<Finding> findings = new ArrayList<>();

    /**
     * Reads the configuration.
     *
     * @param config the configuration file of the node on this host; null for the default one, which may be missing
     * @throws CliException if the user has named a file that cannot be read
     */
    HostExamination(Context context, @Nullable Path config) {
        this.context = context;
        this.file = config != null ? config : Settings.fileOnThisHost(context.environment());
        this.node = config != null || Files.exists(file) ? read(config != null) : Optional.empty();
        this.process = node.flatMap(NodeSettings::listen).flatMap(this::findProcess);
        this.given =
                withHostVariables(config != null ? context.settingsFor(config) : context.settings(), config != null);
    }

    /**
     * Fills in the settings that the user has not given from the keeper's environment variables. The peers of a local node take precedence
     * over the keeper's endpoints.
     */
    private CommandSettings withHostVariables(CommandSettings named, boolean hasConfig) {
        CommandSettings keeper;
        try {
            keeper = new GlobalOptions().resolve(HostVariables.beside(file), warning -> {});
        } catch (IOException | CliException e) {
            findings.add(Finding.warning(
                    "configuration",
                    "the variables of the keeper beside " + file + " cannot be used: "
                            + (e instanceof IOException problem ? FileProblem.text(problem) : e.getMessage()),
                    "run this as root, or correct what the message names"));
            return named;
        }
        boolean hasEndpoints =
                hasConfig || node.isPresent() || named.endpoints().areNamed();
        return new CommandSettings(
                hasEndpoints || !keeper.endpoints().areNamed() ? named.endpoints() : keeper.endpoints(),
                named.discovery(),
                named.namespace(),
                named.format(),
                named.timeout(),
                named.tls().isPresent() ? named.token() : named.token().or(keeper::token),
                named.tls().or(keeper::tls));
    }

    private Optional<NodeSettings> read(boolean required) {
        String problem;
        try {
            return NodeSettings.read(file, context.environment());
        } catch (UnreadableFileException e) {
            problem = file + (e.line() > 0 ? ":" + e.line() : "") + ": " + e.getMessage();
            if (required) {
                throw new CliException(ExitCode.INVALID, "--config: " + problem, e);
            }
        } catch (IllegalArgumentException e) {
            problem = file + ": " + e.getMessage();
        }
        findings.add(
                Finding.problem("configuration", problem, "correct the file; the node on this host was not examined"));
        return Optional.empty();
    }

    private Optional<ProcessHandle> findProcess(HostPort address) {
        try {
            return MemberProcess.find(new Member("", "", address.toString(), "", false))
                    .map(MemberProcess::process);
        } catch (CliException several) {
            findings.add(Finding.warning(
                    "process",
                    String.valueOf(several.getMessage()),
                    "until then, the process of the node is not examined"));
            return Optional.empty();
        }
    }

    /** Returns the configuration file of the node on this host, which may be missing. */
    Path file() {
        return file;
    }

    /** Returns the settings for calls to the cluster, with the certificates of the node if there are no others. */
    CommandSettings settings() {
        return given.tls().isPresent() ? given : given.with(node.flatMap(NodeSettings::tls));
    }

    /** Returns the process of the node on this host; empty if it does not run, belongs to another user, or is one of several. */
    Optional<ProcessHandle> process() {
        return process;
    }

    /** Runs all checks. Returns the findings that matter most first. */
    List<Finding> run() {
        ClusterAnswers cluster = cluster();
        Optional<Path> processFolder = process.map(found -> PROC.resolve(Long.toString(found.pid())));
        List<Finding> all = new ArrayList<>(findings);
        Installation installation = new Installation(file, context.environment(), this::keeperState);
        all.addAll(Doctor.onThisHost(settings().tls()).examine(installation, node, processFolder, cluster));
        all.sort(Comparator.comparing(Finding::severity));
        return all;
    }

    private ClusterAnswers cluster() {
        CommandSettings settings = settings();
        try {
            return context.callWithoutDiscovery(settings, client -> ask(client, settings));
        } catch (MusterException | IllegalArgumentException | IllegalStateException e) {
            findings.add(Finding.problem(
                    "cluster",
                    "the nodes could not be asked: " + e.getMessage(),
                    "correct the endpoints and certificates of this command"));
            return new ClusterAnswers(List.of(), List.of(), BackupReports.UNREACHABLE, settings.tls());
        }
    }

    private ClusterAnswers ask(MusterClient client, CommandSettings settings) {
        ClusterNodes nodes = ClusterNodes.queryEndpoints(client.cluster());
        boolean reachable = !ClusterAvailability.isUnreachable(nodes.answers());
        BackupReports backups = RegisteredBackups.reports(client, nodes.answers(), Instant.now());
        List<Finding> found = new ArrayList<>();
        if (reachable) {
            found.addAll(shown(nodes));
            found.addAll(ProblemFindings.of(client));
            found.addAll(CheckFindings.of(client));
            found.addAll(DoubleListingFindings.of(client, units()));
            // These warnings get the severity NOTE, which does not change the exit code: the registry itself works
            // correctly, and scripts rely on the exit code.
            for (String warning : KeyspaceWarnings.read(client)) {
                found.add(Finding.ofMessage(Severity.NOTE, "keyspaces", warning, "see 'muster keys ls'"));
            }
            if (backups.failure().isEmpty()) {
                for (String warning : StaleBackupWarnings.read(client, nodes.answers())) {
                    found.add(Finding.ofMessage(Severity.NOTE, "backup", warning, "see 'muster status'"));
                }
            }
            found.addAll(CredentialFindings.of(client, nodes.answers(), Instant.now()));
            found.addAll(SiteFindings.of(RegisteredSites.read(client, nodes.answers(), Instant.now())));
        }
        return new ClusterAnswers(nodes.withoutOutsiders().nodes(), found, backups, settings.tls());
    }

    private Optional<UnitList> keeperState() throws IOException {
        return KeeperCommand.state(KeeperCommand.dataFolder(context.environment()));
    }

    /**
     * Queries the keeper's units with a timeout, because a suspended keeper accepts a connection and never answers. Returns an empty list
     * on failure, which {@link Doctor} reports.
     */
    private List<UnitStatus> units() {
        FutureTask<Optional<UnitList>> state = new FutureTask<>(this::keeperState);
        DaemonThreads.named("muster-units").newThread(state).start();
        try {
            return state.get(given.timeout().toMillis(), TimeUnit.MILLISECONDS)
                    .map(UnitList::units)
                    .orElse(List.of());
        } catch (ExecutionException | TimeoutException e) {
            return List.of();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of();
        } finally {
            state.cancel(true);
        }
    }

    /** Returns the findings that follow from the status of the nodes. */
    private static List<Finding> shown(ClusterNodes nodes) {
        List<Finding> shown = new ArrayList<>(ClusterHealth.findings(nodes));
        ClusterHealth.warnings(nodes)
                .forEach(warning ->
                        shown.add(Finding.ofMessage(Severity.WARNING, "status", warning, "read the log of this node")));
        ClusterHealth.outsiders(nodes)
                .ifPresent(text -> shown.add(Finding.note(
                        "cluster", text, "remove them from the endpoints unless they belong to a standby site")));
        if (UpgradeHint.hint(nodes.withoutOutsiders().answers()).isPresent()) {
            shown.add(Finding.note(
                    "versions",
                    "all nodes support a higher feature level than the active one",
                    "run 'muster upgrade finish' when no node has to return to the old release"));
        }
        String unqueried = nodes.unqueried().stream().map(Member::node).collect(Collectors.joining(", "));
        if (!unqueried.isEmpty()) {
            shown.add(Finding.warning(
                    "cluster",
                    "members that are not among the endpoints were not examined: " + unqueried,
                    "add them to `peers`, or name them with --endpoints"));
        }
        return shown;
    }
}
