// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.setup;

import dev.muster.cli.access.PrincipalProvisioner;
import dev.muster.cli.access.ServiceAccessRevoker;
import dev.muster.cli.context.CliException;
import dev.muster.cli.context.CommandSettings;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.client.InstanceKey;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.config.node.Endpoints;
import dev.muster.host.PortListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code muster tour}: the hidden commands that {@code hosts.sh} and {@code muster archive} call. Their names and arguments must not
 * change, because {@code hosts.sh} also works with hosts that run another release.
 */
@Command(
        name = "tour",
        hidden = true,
        header = "Commands for the scripts of the installation.",
        description = "They need --endpoints, and use only those nodes.")
public final class InternalCommands {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration FAILOVER_TIMEOUT = Duration.ofSeconds(60);

    private final Context context;

    /** Creates the command. */
    public InternalCommands(Context context) {
        this.context = context;
    }

    @Command(name = "listen", header = "Listens on the endpoints until the end of input, for a test of the network.")
    int listen() {
        try {
            PortListener.listen(endpoints().addresses(), () -> context.console().data("listening"), System.in);
            return ExitCode.OK.number();
        } catch (IOException e) {
            throw new CliException(ExitCode.ERROR, String.valueOf(e.getMessage()), e);
        }
    }

    @Command(name = "await", header = "Waits until the nodes are healthy and the cluster has exactly these members.")
    int await(@Mixin Expectation expected) {
        return run(client -> cluster(client, expected).awaitHealthy(expected.timeout()));
    }

    @Command(name = "check", header = "Waits like 'await', then registers an instance and reads it from each node.")
    int check(@Mixin Expectation expected) {
        return run(client -> cluster(client, expected).awaitHealthy(expected.timeout()) && isListedByAll(client));
    }

    @Command(name = "spare", header = "Waits until a majority of the members is healthy without one node.")
    int spare(
            @Option(names = "--node", required = true, paramLabel = "NODE", description = "The node to be stopped.")
                    String node,
            @Mixin Expectation expected) {
        return run(client -> cluster(client, expected).awaitSpare(node, expected.timeout()));
    }

    @Command(name = "admit", header = "Gives principals a role, and a certificate with their name.")
    int admit(@Parameters(paramLabel = "NAME=ROLE", arity = "1..*", description = "A principal.") List<String> words) {
        List<PrincipalProvisioner.Wanted> wanted =
                words.stream().map(PrincipalProvisioner.Wanted::parse).toList();
        return repeat(client -> admissions(client).admit(wanted));
    }

    @Command(name = "dismiss", header = "Deletes principals, if they exist.")
    int dismiss(@Parameters(paramLabel = "NAME", arity = "1..*", description = "A principal.") List<String> names) {
        return repeat(client -> admissions(client).dismiss(names));
    }

    @Command(
            name = "dismiss-service",
            header = "Ends the access of a service, or prints the keepers that still have it.")
    int dismissService(
            @Parameters(paramLabel = "NAME", description = "The service.") String name,
            @Option(
                            names = "--removed-from",
                            required = true,
                            paramLabel = "KEEPER",
                            description = "A keeper that does not count.")
                    List<String> keepers) {
        return repeat(client ->
                context.console().part(String.join(" ", ServiceAccessRevoker.dismiss(client, name, keepers))));
    }

    @Command(name = "list-access", header = "Prints which certificates have access.")
    int listAccess() {
        return repeat(client -> AccessFacts.read(client.access()).forEach(context.console()::data));
    }

    @Command(name = "forget-backups", header = "Forgets the backups of hosts that have left the cluster.")
    int forgetBackups(
            @Parameters(paramLabel = "HOST", arity = "1..*", description = "The name of a host.") List<String> hosts) {
        return repeat(client -> RemovedHostBackupCleanup.forget(client, hosts));
    }

    @Command(name = "forget-hosts", header = "Forgets the units and backups of hosts that have left the cluster.")
    int forgetHosts(
            @Parameters(paramLabel = "HOST", arity = "1..*", description = "The name of a host.") List<String> hosts) {
        return repeat(client -> {
            RemovedHostBackupCleanup.forget(client, hosts);
            RemovedHostKeeperCleanup.forget(client, hosts, new RetryWaiter(context), context.console()::printMessage);
        });
    }

    @Command(name = "forget-host-at", header = "Forgets the units of a host that has left the cluster.")
    int forgetHostAt(
            @Parameters(paramLabel = "ALIAS", arity = "1..*", description = "A name or an address of the host.")
                    List<String> aliases) {
        return repeat(client -> RemovedHostKeeperCleanup.forget(
                client,
                RemovedHostKeeperCleanup.hostsAt(client, aliases),
                new RetryWaiter(context),
                context.console()::printMessage));
    }

    @Command(name = "revoke-tokens", header = "Revokes the tokens that files contain.")
    int revokeTokens(@Parameters(paramLabel = "FILE", arity = "1..*", description = "A file.") List<Path> files) {
        ExposedTokenRevoker tokens = ExposedTokenRevoker.in(files, context.console()::printMessage);
        return repeat(client -> tokens.revoke(client.access()));
    }

    @Command(
            name = "retire-keeper",
            header = "Revokes the certificate that all keepers have shared, unless it is in use.")
    int retireKeeper() {
        return repeat(client -> new SharedKeeperCertificate(client, new RetryWaiter(context))
                .retire()
                .ifPresent(context.console()::data));
    }

    @Command(name = "hold", header = "Renews the lease of a keeper while it is restarted.")
    int hold(
            @Option(names = "--host", paramLabel = "NAME", description = "As for the keeper. Default: the host's name")
                    @Nullable
                    String host)
            throws IOException {
        String name = host == null ? LeaseHold.defaultHost() : host;
        try (PinnedTlsFiles tls = PinnedTlsFiles.of(context.settings().tls())) {
            CommandSettings settings =
                    settings(endpoints(), LeaseHold.LEADER_TIMEOUT).with(tls.files());
            return context.callWithoutDiscovery(settings, client -> {
                tls.deleteCopies();
                new LeaseHold(client, name, new RetryWaiter(context), context.console()).run();
                return ExitCode.OK.number();
            });
        }
    }

    @Command(name = "train", header = "Creates the load for 'muster archive' on the nodes n1 and n2.")
    int train() {
        return run(client -> {
            new TrainingLoad(client, this::connectToFirstNode).run(List.of("n1", "n2"));
            return true;
        });
    }

    @Command(
            name = "upgrade-classes",
            header = "Copies a jar with its classes in a format that 'muster archive' can store.")
    int upgradeClasses(
            @Parameters(paramLabel = "JAR", description = "A jar on the class path of the commands.") Path jar,
            @Parameters(paramLabel = "COPY", description = "The file to be written.") Path copy)
            throws IOException {
        ClassVersionUpgrader.copy(jar, copy);
        return ExitCode.OK.number();
    }

    @Command(name = "list-classes", header = "Prints the classes that commands initialize in advance.")
    int listClasses(@Parameters(paramLabel = "LOG", description = "The log class+init of a command.") Path log)
            throws IOException {
        PreloadList.of(Files.readString(log)).forEach(context.console()::data);
        return ExitCode.OK.number();
    }

    private void connectToFirstNode(Consumer<MusterClient> work) {
        Endpoints first =
                new Endpoints(endpoints().addresses().subList(0, 1), endpoints().origin());
        context.callWithoutDiscovery(settings(first), client -> {
            work.accept(client);
            return true;
        });
    }

    private ClusterStateWaiter cluster(MusterClient client, Expectation expected) {
        return new ClusterStateWaiter(client.cluster()::status, expected.members, context.console()::printMessage);
    }

    /** Registers an instance, reads it from each node, and deregisters it. */
    private boolean isListedByAll(MusterClient client) {
        ServiceInstance instance = ServiceInstance.of(
                        "muster-check", "check-" + ProcessHandle.current().pid())
                .endpoint("tcp", "localhost", 1);
        List<String> missing;
        try (Registration registration = client.register(instance)) {
            InstanceKey key = registration.instance().key();
            missing = endpoints().addresses().stream()
                    .filter(node -> !isListed(key, node))
                    .toList();
        }
        if (!missing.isEmpty()) {
            context.console()
                    .printMessage(
                            instance.id() + " was just registered and is not listed by " + String.join(", ", missing));
        }
        return missing.isEmpty();
    }

    private boolean isListed(InstanceKey key, String node) {
        LookupQuery query = LookupQuery.of(key.service()).id(key.id()).withNotServing();
        return context.callWithoutDiscovery(
                settings(new Endpoints(List.of(node), endpoints().origin())),
                client -> !client.lookup(query).instances().isEmpty());
    }

    private PrincipalProvisioner admissions(MusterClient client) {
        return new PrincipalProvisioner(client.access(), context.console()::printMessage);
    }

    /** Runs idempotent work, and repeats it while the cluster has no leader. */
    private int repeat(Consumer<MusterClient> work) {
        return run(client -> {
            new RetryWaiter(context).retry(FAILOVER_TIMEOUT, () -> {
                work.accept(client);
                return true;
            });
            return true;
        });
    }

    private int run(Step step) {
        boolean passed = context.callWithoutDiscovery(settings(endpoints()), client -> {
            try {
                return step.passes(client);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CliException(ExitCode.ERROR, "interrupted", e);
            }
        });
        return (passed ? ExitCode.OK : ExitCode.ERROR).number();
    }

    /**
     * Returns the value of {@code --endpoints}. There is no default, so that a mistake cannot send the training load to the cluster of this
     * host.
     */
    private Endpoints endpoints() {
        Endpoints endpoints = context.settings().endpoints();
        if (!endpoints.origin().equals("--endpoints")) {
            throw new CliException(ExitCode.INVALID, "missing required option: '--endpoints=HOST:PORT,...'");
        }
        return endpoints;
    }

    /**
     * Returns the settings for these endpoints. Only the certificates are taken from the user's settings, because the user's namespace
     * and token may be meant for another cluster.
     */
    private CommandSettings settings(Endpoints endpoints) {
        return settings(endpoints, REQUEST_TIMEOUT);
    }

    private CommandSettings settings(Endpoints endpoints, Duration timeout) {
        CommandSettings user = context.settings();
        return new CommandSettings(endpoints, false, "", user.format(), timeout, Optional.empty(), user.tls());
    }

    private interface Step {
        boolean passes(MusterClient client) throws InterruptedException;
    }

    /** The options of the commands that wait for a state of the cluster. Filled by picocli. */
    static final class Expectation {
        @Option(
                names = "--members",
                required = true,
                split = ",",
                paramLabel = "NODE",
                description = "All members of the cluster.")
        private List<String> members = List.of();

        @Option(names = "--seconds", paramLabel = "NUMBER", description = "How long to wait. Default: 0")
        private int seconds;

        Duration timeout() {
            return Duration.ofSeconds(seconds);
        }
    }
}
