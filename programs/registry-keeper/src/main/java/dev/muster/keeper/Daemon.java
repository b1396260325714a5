// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper;

import dev.muster.config.node.Endpoints;
import dev.muster.keeper.process.Launcher;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a keeper in the background on hosts without an init system. A shell process waits for the keeper and restarts it
 * after a crash. The keeper in turn replaces the shell if that is killed. An orderly shutdown deletes the pid file and
 * ends both. Not thread-safe.
 */
final class Daemon {
    /** The file with the process id of the running keeper. */
    static final String PID_FILE = "keeper.pid";
    /** The command line option that starts a keeper in the background. */
    static final String DAEMON_OPTION = "--daemon";
    /** The option with which the shell starts the keeper. */
    static final String WATCHED_OPTION = "--watched";

    /** The environment variables with which the keeper connects to the registry. */
    private static final Set<String> REGISTRY_VARIABLES = Stream.concat(
                    Endpoints.VARIABLES.stream(),
                    Stream.of("MUSTER_CACERT", "MUSTER_CERT", "MUSTER_KEY", "MUSTER_TOKEN_FILE", "MUSTER_TOKEN"))
            .collect(Collectors.toUnmodifiableSet());

    private static final Logger LOG = LoggerFactory.getLogger(Daemon.class);
    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    /**
     * Restarts the keeper until it exits with a code after which a restart is useless. A replacement shell is not
     * the parent of the running keeper and cannot wait for it, so it first polls the process id.
     */
    private static final String SCRIPT = """
            pid_file=$1 running=$2
            shift 2
            if [ -n "$running" ]; then
              while kill -0 "$running" 2>/dev/null; do sleep 0.2; done
              [ -f "$pid_file" ] || exit 0
            fi
            while :; do
              "$@"
              case $? in 0 | 3 | 73) exit ;; esac
              sleep 1
            done
            """;

    private final Path data;
    private final Launcher launcher;
    /** The initial parent process. It changes when the parent ends. */
    private final Optional<ProcessHandle> parent = ProcessHandle.current().parent();

    private @Nullable Process replacementShell;

    private Daemon(Path data, Launcher launcher) {
        this.data = data;
        this.launcher = launcher;
    }

    /** Creates the daemon for the current process, which the restarting shell has started. */
    static Daemon ofCurrentProcess(Path data) throws IOException {
        return new Daemon(data, new Launcher());
    }

    /**
     * Starts a keeper in the background with the command line of this process. Returns when its control socket accepts
     * connections.
     *
     * @throws IOException if the keeper does not start
     */
    static void start(Path data) throws IOException {
        Files.createDirectories(data);
        Process shell = start(data, new Launcher(), "");
        long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
        while (!acceptsCommands(data)) {
            if (!shell.isAlive() || System.nanoTime() > deadline) {
                throw new IOException("no keeper runs in the background (see " + log(data) + ")");
            }
            var _ = new CompletableFuture<Void>()
                    .completeOnTimeout(null, POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    /** Starts a new shell if the present one has ended. */
    void replaceEndedShell() {
        Process shell = replacementShell;
        if (shell == null ? ProcessHandle.current().parent().equals(parent) : shell.isAlive()) {
            return;
        }
        try {
            shell = start(data, launcher, Long.toString(ProcessHandle.current().pid()));
            replacementShell = shell;
            LOG.warn("started shell process {}, which restarts this keeper after a crash", shell.pid());
        } catch (IOException e) {
            LOG.error("cannot start the shell that restarts this keeper after a crash: {}", e.toString());
        }
    }

    private static Process start(Path data, Launcher launcher, String keeperPid) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "/bin/sh",
                "-c",
                SCRIPT,
                "muster-keeper-shell",
                data.resolve(PID_FILE).toString(),
                keeperPid));
        String commandLine = Files.readString(Path.of("/proc/self/cmdline"), StandardCharsets.UTF_8);
        Arrays.stream(commandLine.split("\0", -1))
                .limit(commandLine.chars().filter(each -> each == 0).count())
                .map(argument -> argument.equals(DAEMON_OPTION) ? WATCHED_OPTION : argument)
                .forEach(command::add);
        Map<String, String> environment = new HashMap<>(System.getenv());
        environment.keySet().retainAll(REGISTRY_VARIABLES);
        return launcher.start(
                command,
                environment,
                // Relative paths on the command line must remain valid.
                Path.of("").toAbsolutePath(),
                log(data));
    }

    /** The log file of a background keeper and its shell. */
    static Path log(Path data) {
        return data.resolve("keeper.log");
    }

    private static boolean acceptsCommands(Path data) {
        try (SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(data.resolve("control")))) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }
}
