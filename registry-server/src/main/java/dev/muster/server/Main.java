// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import dev.muster.config.node.ConfigException;
import dev.muster.server.config.EffectiveConfig;
import dev.muster.server.config.ExitCode;
import dev.muster.server.config.ServerConfigLoader;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** The program {@code muster server}: loads the configuration, runs a node and ends with a documented exit code. */
public final class Main {
    private static final Logger LOG = LoggerFactory.getLogger(Main.class);

    /** Half of the time that systemd and Docker allow for a stop. A node on a busy host needs seconds. */
    private static final long CLOSE_TIMEOUT_MILLIS = 5_000;

    private Main() {}

    /** Runs a node until the process receives a termination signal. */
    public static void main(String[] arguments) throws InterruptedException {
        DnsCacheSettings.apply();
        Logging.install();
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        NodeLauncher launcher = new NodeLauncher(Main::exit);
        Thread.setDefaultUncaughtExceptionHandler(launcher::threadFailed);
        if (List.of(arguments).contains("--help")) {
            System.out.println(ServerConfigLoader.help());
            return;
        }
        EffectiveConfig effective;
        try {
            effective = ServerConfigLoader.load(List.of(arguments), System.getenv());
        } catch (ConfigException e) {
            System.err.println(e.getMessage());
            exit(ExitCode.INVALID);
            return;
        }
        // Creates the MBean server early and in parallel, because this is slow and Ratis needs it at its start.
        new Thread(ManagementFactory::getPlatformMBeanServer, "muster-management").start();
        launcher.start(effective).ifPresent(server -> {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(server), "muster-stop"));
            LOG.info(
                    "node {} is a member of the cluster and serves clients at {}",
                    effective.config().node(),
                    effective.config().listen());
        });
    }

    /**
     * Stops the node in order. If that takes too long, the process ends anyway; this loses no data, because all
     * acknowledged writes are durable.
     */
    private static void stop(MusterServer server) {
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
        Runtime.getRuntime().halt(ExitCode.OK.code());
    }

    private static void exit(ExitCode code) {
        Runtime.getRuntime().halt(code.code());
    }
}
