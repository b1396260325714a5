// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.context;

import dev.muster.cli.output.Console;
import dev.muster.cli.output.Output;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.config.FileProblem;
import dev.muster.config.node.Endpoints;
import dev.muster.files.AtomicOutput;
import dev.muster.host.Deadline;
import dev.muster.host.StopSignal;
import dev.muster.tls.TlsFiles;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** The dependencies of a command: settings, output, client, stop signal and clock. Not thread-safe. */
public final class Context {
    private static final Duration SESSION_TTL = Duration.ofSeconds(10);

    private final GlobalOptions options;
    private final Map<String, String> environment;
    private final Console console;
    private final Connector connector;
    private final StopSignal stop;
    private final LongSupplier nanoTime;
    private final Set<String> warnings = ConcurrentHashMap.newKeySet();
    private final Set<TlsFiles> watchedFiles = ConcurrentHashMap.newKeySet();

    public Context(
            GlobalOptions options,
            Map<String, String> environment,
            Console console,
            Connector connector,
            StopSignal stop,
            LongSupplier nanoTime) {
        this.options = options;
        this.environment = environment;
        this.console = console;
        this.connector = connector;
        this.stop = stop;
        this.nanoTime = nanoTime;
    }

    public CommandSettings settings() {
        return options.resolve(environment, this::warnOnce);
    }

    /** Returns the value of {@code --namespace}, ignoring {@code MUSTER_NAMESPACE}; an empty string if the option is absent. */
    public String namespaceOption() {
        return options.namespaceOption();
    }

    private void warnOnce(String warning) {
        if (warnings.add(warning)) {
            console.printMessage("warning: " + warning);
        }
    }

    /** Returns the output in the format that the user chose. */
    public Output output() {
        return new Output(settings().format(), console);
    }

    /**
     * Returns the output for a command that writes data to {@code target}. It prints to standard error if the target is standard output.
     */
    public Output outputBeside(Path target) {
        return FileProblem.unchecked(() -> AtomicOutput.isStandardOutput(target)
                ? new Output(settings().format(), console.onStandardError())
                : output());
    }

    /** Returns the console, for output that does not depend on the format. */
    public Console console() {
        return console;
    }

    /** Writes a line with the time to standard error, for commands that run until they are stopped. */
    public void log(String line) {
        console.printMessage(Instant.now().truncatedTo(ChronoUnit.SECONDS) + " " + line);
    }

    /**
     * Resolves a host name. Returns an empty list if the name does not exist. Blocks; any thread may call it.
     *
     * @throws UnknownHostException if the resolver has failed
     */
    public List<InetAddress> addressesOf(String name) throws UnknownHostException {
        try {
            return connector.addressesOf(name);
        } catch (UnknownHostException e) {
            if (NameErrors.isNoSuchName(e)) {
                return List.of();
            }
            throw e;
        }
    }

    public StopSignal stop() {
        return stop;
    }

    /** Returns a deadline that expires after this time. */
    public Deadline deadline(Duration length) {
        return Deadline.after(length, nanoTime);
    }

    /** Returns a client whose session has this name and this TTL, and may outlast the command. */
    public MusterClient connect(String clientName, Duration sessionTtl) {
        return open(settings().named(clientName), sessionTtl);
    }

    private MusterClient open(CommandSettings settings, Duration sessionTtl) {
        settings.tls().filter(watchedFiles::add).ifPresent(files -> CertificateAlarm.start(files, this::warnOnce));
        return connector.connect(settings, sessionTtl);
    }

    /** Runs work that reports every failure by an exception, closes the client, and returns the exit code of success. */
    public int run(Consumer<MusterClient> work) {
        return callWithClient(client -> {
            work.accept(client);
            return ExitCode.OK.number();
        });
    }

    /** Runs the work with a client and closes the client. */
    public ExitCode withClient(Function<MusterClient, ExitCode> work) {
        return withClient(SESSION_TTL, work);
    }

    /**
     * Returns the settings with the endpoints taken from this configuration file of a node. {@code --endpoints} takes precedence over
     * the file, but environment variables do not.
     */
    public CommandSettings settingsFor(Path nodeConfiguration) {
        Map<String, String> changed = new HashMap<>(environment);
        changed.keySet().removeAll(Endpoints.VARIABLES);
        changed.put("MUSTER_CONFIG", nodeConfiguration.toString());
        return options.resolve(changed, this::warnOnce);
    }

    /** Returns the environment variables. */
    public Map<String, String> environment() {
        return environment;
    }

    /** Runs the work with a client that connects only to this endpoint, and closes the client. */
    public <T> T withClientFor(String endpoint, Function<MusterClient, T> work) {
        return callWithoutDiscovery(
                settings().with(new Endpoints(List.of(endpoint), "a member of the cluster"), false), work);
    }

    /** Runs the work with a client that connects only to the endpoints of these settings, and closes the client. */
    public <T> T callWithoutDiscovery(CommandSettings settings, Function<MusterClient, T> work) {
        try (MusterClient client = open(settings.with(settings.endpoints(), false), SESSION_TTL)) {
            return work.apply(client);
        }
    }

    /** Runs the work with a client whose session has this TTL, and closes the client. */
    public ExitCode withClient(Duration sessionTtl, Function<MusterClient, ExitCode> work) {
        return callWithClient(settings(), sessionTtl, work);
    }

    /** Runs the work with a client, closes the client and returns the result. */
    public <T> T callWithClient(Function<MusterClient, T> work) {
        return callWithClient(settings(), SESSION_TTL, work);
    }

    /** Like {@link #callWithClient(Function)}, with these settings and this TTL of the session. */
    public <T> T callWithClient(CommandSettings settings, Duration sessionTtl, Function<MusterClient, T> work) {
        try (MusterClient client = open(settings, sessionTtl)) {
            try {
                return work.apply(client);
            } catch (MusterException e) {
                throw switch (e.reason()) {
                    case UNAVAILABLE -> ClusterAvailability.explainUnavailable(settings, client, e);
                    case UNKNOWN_OUTCOME -> ClusterAvailability.explainUnknownOutcome(settings, client, e);
                    default -> e;
                };
            }
        }
    }
}
