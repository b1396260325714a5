// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import dev.muster.config.node.ConfigException;
import dev.muster.config.node.DevSettings;
import dev.muster.server.config.EffectiveConfig;
import dev.muster.server.config.ExitCode;
import dev.muster.server.config.ServerConfigLoader;
import dev.muster.server.memory.HeapTrimmer;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** The program {@code muster server}: loads the configuration, runs a node and ends with a documented exit code. */
public final class Main {
    private static final Logger LOG = LoggerFactory.getLogger(Main.class);

    /** The timeout of a graceful shutdown: half of the time that systemd and Docker allow. A node on a busy host needs seconds. */
    private static final long CLOSE_TIMEOUT_MILLIS = 5_000;

    /** Null without {@code --dev}. */
    private final @Nullable DevMode dev;

    private final NodeLauncher launcher;

    private Main(@Nullable DevMode dev) {
        this.dev = dev;
        this.launcher = new NodeLauncher(this::exit, dev != null);
    }

    /** Runs a node until the process receives a termination signal. */
    public static void main(String[] commandLine) throws InterruptedException {
        List<String> arguments = List.of(commandLine);
        if (arguments.contains("--help")) {
            System.out.println(DevMode.HELP + "\n" + ServerConfigLoader.help());
            return;
        }
        boolean isDev = arguments.contains(DevSettings.FLAG);
        DnsCacheSettings.apply();
        Logging.install();
        if (isDev) {
            Logging.onlyWarnings();
        }
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        try {
            new Main(isDev ? DevMode.begin(System.out::println) : null).run(arguments);
        } catch (IOException e) {
            System.err.println("--dev: no temporary folder can be created: " + e
                    + "; name another place with MUSTER_JAVA_OPTS=-Djava.io.tmpdir=FOLDER");
            Runtime.getRuntime().halt(ExitCode.LOG_IO.code());
        }
    }

    private void run(List<String> arguments) throws InterruptedException {
        Thread.setDefaultUncaughtExceptionHandler(launcher::threadFailed);
        EffectiveConfig effective;
        try {
            effective = dev == null
                    ? ServerConfigLoader.load(arguments, System.getenv())
                    : dev.load(arguments, System.getenv());
        } catch (ConfigException e) {
            System.err.println(e.getMessage());
            exit(ExitCode.INVALID);
            return;
        }
        new Thread(Main::startManagement, "muster-management").start();
        Thread stopDuringStart = new Thread(() -> exit(ExitCode.OK), "muster-stop");
        if (dev != null) {
            Runtime.getRuntime().addShutdownHook(stopDuringStart);
        }
        launcher.start(effective).ifPresent(server -> {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(server, ExitCode.OK), "muster-stop"));
            LOG.info(
                    "node {} is a member of the cluster and serves clients at {}",
                    effective.config().node(),
                    effective.config().listen());
            if (dev != null) {
                Runtime.getRuntime().removeShutdownHook(stopDuringStart);
                if (server.hasItsHttpPorts()) {
                    dev.serve(effective.config());
                } else {
                    // Exit, because the printed address of the console would lead to another program.
                    stop(server, ExitCode.PORT_TAKEN);
                }
            }
        });
    }

    /** Creates the MBean server, which Ratis needs at its start, and the trimmer. This is slow, so it runs beside the start of the node. */
    private static void startManagement() {
        var _ = ManagementFactory.getPlatformMBeanServer();
        HeapTrimmer.start();
    }

    /**
     * Shuts the node down gracefully. If that takes too long, the process ends anyway; this loses no data, because all acknowledged
     * writes are durable.
     */
    private void stop(MusterServer server, ExitCode code) {
        Thread closing = new Thread(server::close, "muster-close");
        closing.setDaemon(true);
        closing.start();
        try {
            closing.join(CLOSE_TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (closing.isAlive()) {
            LOG.warn(
                    "the node has not stopped in order within {} ms and ends now; no data is lost",
                    CLOSE_TIMEOUT_MILLIS);
        }
        exit(code);
    }

    private void exit(ExitCode code) {
        if (dev != null) {
            dev.end(code);
        }
        Runtime.getRuntime().halt(code.code());
    }
}
