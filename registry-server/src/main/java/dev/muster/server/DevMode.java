// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import dev.muster.config.HostPort;
import dev.muster.config.node.DevSettings;
import dev.muster.files.DurableFile;
import dev.muster.server.config.EffectiveConfig;
import dev.muster.server.config.ExitCode;
import dev.muster.server.config.ServerConfig;
import dev.muster.server.config.ServerConfigLoader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What {@code muster server --dev} adds to a node: a temporary data folder, a checker, and hints for the user. Thread-safe. */
final class DevMode {
    static final String HELP = String.format(
            "  %-24s %s", DevSettings.FLAG, "runs one node on loopback with all bridges, a checker and temporary data");

    private static final Logger LOG = LoggerFactory.getLogger(DevMode.class);

    /**
     * Runs the checker until the standard input of the shell is closed. The operating system closes it when the node ends, even by
     * SIGKILL, so no checker is left to join the next cluster at this port. A checker has no state to save.
     */
    private static final String UNTIL_NODE_ENDS = "trap '' INT HUP; \"$@\" & read -r _; kill -KILL $! 2>/dev/null";

    private final Path temporary;
    private final Consumer<String> terminal;

    /** The shell that runs the checker. The reference is kept, because garbage collection could otherwise close its input pipe. */
    private volatile @Nullable Process checker;

    private DevMode(Path temporary, Consumer<String> terminal) {
        this.temporary = temporary;
        this.terminal = terminal;
    }

    /** Creates the temporary folder. {@code terminal} prints a text for the user. */
    static DevMode begin(Consumer<String> terminal) throws IOException {
        return new DevMode(Files.createTempDirectory("muster-dev-"), terminal);
    }

    EffectiveConfig load(List<String> arguments, Map<String, String> environment) {
        return ServerConfigLoader.loadDev(arguments, environment, temporary);
    }

    /** Starts the checker of a node that serves, and tells the user what to try. */
    void serve(ServerConfig config) {
        String launcher = System.getProperty("muster.home", ".") + "/bin/muster";
        startChecker(launcher, config.listen());
        terminal.accept(welcome(config, launcher));
    }

    private void startChecker(String launcher, HostPort node) {
        ProcessBuilder shell = new ProcessBuilder(
                        "bash",
                        "--norc",
                        "-c",
                        UNTIL_NODE_ENDS,
                        "muster-dev",
                        launcher,
                        "checker",
                        "--name=local",
                        "--allow=127.0.0.0/8:*",
                        "--allow=[::1/128]:*",
                        "--endpoints=" + node)
                .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        // The checker inherits no MUSTER_* variables: their certificates and tokens belong to another cluster, and
        // their JVM options to the node.
        shell.environment().keySet().removeIf(name -> name.startsWith("MUSTER_"));
        try {
            checker = shell.start();
        } catch (IOException e) {
            LOG.warn("health checks do not run, because the checker cannot be started: {}", e.getMessage());
        }
    }

    private String welcome(ServerConfig config, String launcher) {
        List<String> lines = new ArrayList<>();
        lines.add("Muster " + Version.CURRENT + " runs in development mode: one node on loopback, without TLS.");
        lines.add("");
        if (config.http().enabled()) {
            lines.add("  Console:  http://" + config.listenHttp() + "/");
        }
        lines.add("  gRPC:     " + config.listen());
        if (config.bridges().dns()) {
            lines.add("  DNS:      " + config.listenDns());
        }
        lines.add("  Data:     " + config.data() + (config.temporary() ? ", deleted at the end" : ""));
        lines.add("");
        lines.add("Try in another terminal:");
        lines.add("");
        if (!config.listen().toString().equals(DevSettings.DEFAULT_LISTEN)) {
            lines.add("  export MUSTER_ENDPOINTS=" + shellWord(config.listen().toString()));
        }
        String muster = "  " + shellWord(launcher);
        lines.add(muster + " services register orders/orders-1 --endpoint http://127.0.0.1:8080");
        lines.add(muster + " services get orders");
        lines.add("");
        lines.add("Ctrl-C stops the node.");
        return String.join("\n", lines);
    }

    private static String shellWord(String text) {
        return text.matches("[\\w./:+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    /** Deletes the temporary folder. The process has to end afterwards. */
    synchronized void end(ExitCode code) {
        try {
            DurableFile.deleteFolder(temporary);
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("the temporary folder {} cannot be deleted: {}", temporary, e.toString());
        }
        if (code == ExitCode.PORT_TAKEN) {
            terminal.accept("To use other ports, run for example: muster server --dev --listen=127.0.0.1:7540");
        } else if (code == ExitCode.OK && checker != null) {
            terminal.accept("Muster has stopped.");
        }
    }
}
