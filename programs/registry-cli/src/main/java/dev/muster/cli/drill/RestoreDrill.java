// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.drill;

import dev.muster.backup.Restore;
import dev.muster.cli.backup.BackupCommand;
import dev.muster.cli.cluster.ClusterNodes;
import dev.muster.cli.context.CliException;
import dev.muster.cli.context.CommandSettings;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.load.AckedLoad;
import dev.muster.cli.output.DrillView;
import dev.muster.client.Consistency;
import dev.muster.client.MusterClient;
import dev.muster.client.NodeStatus;
import dev.muster.config.FileProblem;
import dev.muster.config.node.Endpoints;
import dev.muster.files.DurableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Tests a restore: saves a backup of the live cluster, restores it into a temporary single-node cluster on this host,
 * and checks that the restored cluster contains every write that was acknowledged before the backup. The live cluster
 * serves the load and the backup, and is not changed otherwise. Not thread-safe.
 */
final class RestoreDrill {
    private static final String NODE = "drill";
    private static final int MIN_WRITES = 100;
    private static final int NUMBERS_TO_TAKE = 100;
    /** A node uses three ports: client, Raft and HTTP. */
    private static final int PORTS = 3;

    private static final int FIRST_PORT = 30_000;
    private static final int LAST_PORT = 32_000;

    private final Context context;
    private final MusterClient client;
    private final Drill drill;
    private final Path launcher;

    RestoreDrill(Context context, MusterClient client, Drill drill, Path launcher) {
        this.context = context;
        this.client = client;
        this.drill = drill;
        this.launcher = launcher;
    }

    ExitCode run() {
        drill.requireHealthyMembers();
        return drill.runRecorded("a backup", () -> {
            Path folder = FileProblem.unchecked(() -> Files.createTempDirectory("muster-drill-"));
            try (AckedLoad load = new AckedLoad(client)) {
                drill.await("writes are acknowledged", () -> load.acknowledged() >= MIN_WRITES);
                Set<String> before = load.ids();
                Path file = folder.resolve("backup");
                BackupCommand.save(context, client, file, Consistency.LINEARIZABLE);
                long start = System.nanoTime();
                FileProblem.unchecked(() -> Restore.into(folder.resolve("data"), file));
                return checkRestored(folder, load, before, start);
            } finally {
                delete(folder);
            }
        });
    }

    private DrillView.Result checkRestored(Path folder, AckedLoad load, Set<String> before, long start) {
        int port = freePort();
        String endpoint = "127.0.0.1:" + port;
        Process node = FileProblem.unchecked(() -> new ProcessBuilder(
                        launcher.toString(),
                        "server",
                        "--node=" + NODE,
                        "--data=" + folder.resolve("data"),
                        "--listen=" + endpoint,
                        "--peers=" + NODE + "=" + endpoint,
                        "--preset=local",
                        // Overrides a configuration in the environment, which may name a standby site or another node's
                        // certificate.
                        "--standby=",
                        "--tls.mode=off")
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start());
        try {
            Path file = folder.resolve("data").resolve("operator-token");
            Optional<String> token = drill.tryAwait(
                            "the restored node has started", () -> file.toFile().length() > 0)
                    ? Optional.of(
                            FileProblem.unchecked(() -> Files.readString(file)).strip())
                    : Optional.empty();
            return context.callWithoutDiscovery(settingsFor(endpoint, token), restoredClient -> {
                boolean recovered = token.isPresent()
                        && drill.tryAwait("the restored node serves", () -> serves(restoredClient, endpoint));
                long lost = before.size();
                if (recovered) {
                    lost = AckedLoad.missing(before, restoredClient);
                    load.takeThrough(restoredClient, NUMBERS_TO_TAKE);
                } else {
                    context.output()
                            .printMessage(String.join(
                                    "\n", FileProblem.unchecked(() -> Files.readAllLines(folder.resolve("log")))));
                }
                return new DrillView.Result(
                        "restore",
                        "a backup",
                        before.size(),
                        load.unacknowledged(),
                        lost,
                        load.duplicates(),
                        Optional.empty(),
                        recovered ? Optional.of(Duration.ofNanos(System.nanoTime() - start)) : Optional.empty());
            });
        } finally {
            kill(node);
        }
    }

    /**
     * Returns the settings for calls to the restored node. That node has no TLS but enforces the access rules of the backup, so the
     * settings use the token instead of the caller's certificate.
     */
    private CommandSettings settingsFor(String endpoint, Optional<String> token) {
        CommandSettings own = context.settings();
        return new CommandSettings(
                new Endpoints(List.of(endpoint), "the restored node"),
                false,
                own.namespace(),
                own.format(),
                own.timeout(),
                token.map(text -> () -> text),
                Optional.empty());
    }

    private static boolean serves(MusterClient restoredClient, String endpoint) {
        return ClusterNodes.queryOne(restoredClient.cluster(), endpoint)
                .filter(NodeStatus::ready)
                .isPresent();
    }

    private void kill(Process node) {
        try {
            node.destroyForcibly().waitFor(drill.stepTimeout().toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static int freePort() {
        for (int port = FIRST_PORT; port < LAST_PORT; port += PORTS) {
            if (isFree(port) && isFree(port + 1) && isFree(port + 2)) {
                return port;
            }
        }
        throw new CliException(
                ExitCode.ERROR,
                "no three consecutive free ports (expected: some from " + FIRST_PORT + " to " + LAST_PORT + ")");
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    private static void delete(Path folder) {
        try {
            DurableFile.deleteFolder(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(FileProblem.text(e), e);
        }
    }
}
