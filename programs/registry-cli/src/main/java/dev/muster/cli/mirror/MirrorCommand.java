// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.mirror;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.client.MusterClient;
import dev.muster.config.document.ProblemCollector;
import dev.muster.host.StopSignal;
import dev.muster.sync.kubernetes.ApiServer;
import dev.muster.sync.mirror.RunningMirror;
import dev.muster.sync.sites.MirrorSettings;
import dev.muster.sync.sites.MirrorSettingsReader;
import dev.muster.sync.sites.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code muster mirror}: copies the services of other sites until it is stopped. */
@Command(
        name = "mirror",
        header = "Copies the services of other sites, and lets local services fail over to them.",
        description =
                "Run it twice at the receiving site, with the same file; one of both is active. The global options name the "
                        + "local cluster, the file names the others. 'muster access mirror' creates a token there. "
                        + "A site can also be a cluster of Kubernetes, whose pods are copied; see docs/operating/pods.md. "
                        + "Runs until Ctrl-C, and leaves the copies to the next mirror.")
public final class MirrorCommand implements Callable<Integer> {
    private static final String CLIENT_NAME = "muster-mirror";

    private final Context context;

    @Parameters(
            paramLabel = "FILE",
            description = "The sites and the rules for failover, as YAML; see docs/operating/sites.md.")
    private Path file = Path.of("");

    @Option(
            names = "--dry-run",
            description =
                    "Writes nothing. Checks the file, and lists the services that would be copied from each site.")
    private boolean dryRun;

    public MirrorCommand(Context context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        ProblemCollector problems = new ProblemCollector(file.toString());
        Optional<MirrorSettings> read = MirrorSettingsReader.read(file, context.environment(), problems);
        problems.warnings().forEach(warning -> context.console().printMessage("warning: " + warning));
        problems.lines().forEach(context.console()::printMessage);
        if (read.isEmpty()) {
            return ExitCode.INVALID.number();
        }
        MirrorSettings sites = read.get();
        Map<Site, MusterClient> clients = new LinkedHashMap<>();
        Map<Site, ApiServer> apiServers = new LinkedHashMap<>();
        try {
            for (Site site : sites.all()) {
                if (site.kubernetes().isPresent()) {
                    apiServers.put(site, apiServer(site));
                } else {
                    clients.put(site, connect(site));
                }
            }
            return (dryRun ? new DryRun(context, sites).run(clients, apiServers) : run(sites, clients, apiServers))
                    .number();
        } finally {
            clients.values().forEach(MusterClient::close);
            apiServers.values().forEach(ApiServer::close);
        }
    }

    /**
     * Connects to a site with discovery disabled: the names that its nodes use for each other may resolve differently here, even to the
     * local nodes.
     */
    private MusterClient connect(Site site) {
        MusterClient.Builder client = MusterClient.builder()
                .endpoints(site.endpoints().toArray(String[]::new))
                .discovery(false)
                .crashDetection(false)
                .requestTimeout(context.settings().timeout())
                .clientName(CLIENT_NAME);
        site.token().ifPresent(client::token);
        site.tls().ifPresent(client::tls);
        try {
            return client.connect();
        } catch (IllegalArgumentException e) {
            throw new CliException(
                    ExitCode.INVALID, "site " + site.name() + ": " + e.getMessage() + " [" + file + "]", e);
        }
    }

    private ApiServer apiServer(Site site) {
        try {
            return new ApiServer(site);
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.INVALID,
                    "site " + site.name() + ": cannot use " + e.getMessage() + "; check 'cacert', 'cert' and 'key' ["
                            + file + "]",
                    e);
        }
    }

    private ExitCode run(MirrorSettings sites, Map<Site, MusterClient> clients, Map<Site, ApiServer> apiServers) {
        // This client is never closed, because closing its session would remove the copies.
        MusterClient local = context.connect(CLIENT_NAME, sites.stale());
        try (RunningMirror mirror = new RunningMirror(
                sites,
                local,
                site -> Objects.requireNonNull(clients.get(site)),
                site -> Objects.requireNonNull(apiServers.get(site)),
                context::log)) {
            context.stop().await(mirror.failure(), StopSignal.UNLIMITED);
            return ExitCode.OK;
        }
    }
}
