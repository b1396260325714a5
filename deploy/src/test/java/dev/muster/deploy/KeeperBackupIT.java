// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Child;
import dev.muster.support.Child.Result;
import dev.muster.support.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The manifest of {@code muster backup schedule}, run by a keeper, against a node with TLS and restricted access. */
@Tag("system")
@EnabledOnOs(OS.LINUX)
final class KeeperBackupIT {
    private static final String LAUNCHER = Path.of(System.getProperty("muster.distribution"), "bin/muster")
            .toAbsolutePath()
            .toString();
    private static final Duration LONGEST_WAIT = Duration.ofMinutes(2);

    @TempDir
    private Path folder;

    @Test
    void theKeeperSavesBackupsAndTheirProblemsAreVisible() throws Exception {
        int port = FreePorts.forNodes(1);
        muster(Map.of(), "tls", "init", "--nodes", "n1=127.0.0.1");
        muster(Map.of(), "tls", "add", "keeper");
        Child node = startNode(port);
        Child keeper = null;
        try {
            Map<String, String> operator = variables(port, "operator");
            awaitStatus(operator, "");
            muster(operator, "access", "token", "operator", "--out", "operator.token");
            Path backups = Files.createDirectory(folder.resolve("all backups"));
            writeManifest(port, backups);
            keeper = startKeeper();

            awaitStatus(operator, "/all backups: last good one ");
            await().atMost(LONGEST_WAIT).until(() -> names(backups).size() >= 2);
            kill(unit());
            List<String> before = names(backups);
            await().atMost(LONGEST_WAIT).until(() -> {
                List<String> now = names(backups);
                return now.size() == 2 && now.stream().noneMatch(before::contains);
            });

            // With an old time, a round that has already checked the folder would delete the file as its oldest backup.
            Files.writeString(backups.resolve("muster-2999-01-01T000000Z.backup"), "damaged");
            awaitStatus(operator, "/muster-2999-01-01T000000Z.backup: not a complete backup");
            await().atMost(LONGEST_WAIT).until(() -> metrics(port).contains("muster_backups{state=\"failing\"} 1"));

            control().stop("backup");
            awaitStatus(operator, "/all backups: 'muster backup run' has ended");
            assertThat(metrics(port)).containsPattern("(?m)^muster_backup_due_timestamp_seconds [1-9]");
        } finally {
            end(keeper, node);
        }
    }

    /** Runs {@code schedule} as on the host of a keeper: with its certificate, and the token of an operator. */
    private void writeManifest(int port, Path backups) throws IOException {
        Map<String, String> keeper = new HashMap<>(variables(port, "keeper"));
        keeper.put("MUSTER_TOKEN_FILE", "operator.token");
        String manifest = muster(
                keeper, "backup", "schedule", backups.toString(), "--out", "token", "--every", "1s", "--keep", "2");
        Path manifests = Files.createDirectory(folder.resolve("manifests"));
        // Standard error is part of the output.
        Files.writeString(
                manifests.resolve("backup.yaml"),
                manifest.lines().filter(line -> !line.startsWith("next: ")).collect(Collectors.joining("\n")));
    }

    private Child startNode(int port) throws IOException {
        return Child.of(
                        LAUNCHER,
                        "server",
                        "--node=n1",
                        "--data=data",
                        "--listen=127.0.0.1:" + port,
                        "--peers=n1=127.0.0.1:" + port,
                        "--http.monitoring=127.0.0.1:" + (port + 3),
                        "--tls.mode=require",
                        "--tls.ca=tls/ca.pem",
                        "--tls.cert=tls/n1.pem",
                        "--tls.key=tls/n1-key.pem")
                .in(folder)
                .without("MUSTER_.*")
                .start(folder.resolve("node.log"));
    }

    private Child startKeeper() throws IOException {
        return Child.of(
                        LAUNCHER,
                        "keeper",
                        "run",
                        "--manifests",
                        "manifests",
                        "--data",
                        "keeper",
                        "--endpoints",
                        "none")
                .in(folder)
                .without("MUSTER_.*")
                .start(folder.resolve("keeper.log"));
    }

    private Map<String, String> variables(int port, String certificate) {
        return Map.of(
                "MUSTER_ENDPOINTS", "127.0.0.1:" + port,
                "MUSTER_CACERT", "tls/ca.pem",
                "MUSTER_CERT", "tls/" + certificate + ".pem",
                "MUSTER_KEY", "tls/" + certificate + "-key.pem");
    }

    /** Waits until the cluster is healthy and its status contains this text. */
    private void awaitStatus(Map<String, String> operator, String text) {
        await().atMost(LONGEST_WAIT).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
            Result status = Script.run(folder, operator, LAUNCHER, "status", "--timeout", "5s");
            assertThat(status.text()).contains(text);
            assertThat(status.code()).as(status.text()).isZero();
        });
    }

    /** Returns the process of the unit. */
    private ProcessHandle unit() throws IOException {
        return ProcessHandle.of(control().pid("backup")).orElseThrow();
    }

    private static void kill(ProcessHandle process) {
        process.destroyForcibly();
        process.onExit().join();
    }

    private KeeperControl control() {
        return new KeeperControl(folder.resolve("keeper"));
    }

    private void end(@Nullable Child keeper, Child node) throws IOException, InterruptedException {
        if (keeper != null) {
            control().stop("backup");
            keeper.kill();
        }
        node.stop();
    }

    private static String metrics(int port) throws IOException {
        try (InputStream page = URI.create("http://127.0.0.1:" + (port + 3) + "/metrics")
                .toURL()
                .openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private String muster(Map<String, String> variables, String... arguments) {
        // The tests that run at the same time can leave little processor time to a command.
        Map<String, String> environment = new HashMap<>(variables);
        environment.put("MUSTER_TIMEOUT", "30s");
        List<String> command = new ArrayList<>(List.of(LAUNCHER));
        command.addAll(List.of(arguments));
        Result result = Script.run(folder, environment, command.toArray(String[]::new));
        assertThat(result.code()).as(result.text()).isZero();
        return result.text();
    }

    private static List<String> names(Path backups) throws IOException {
        try (var files = Files.list(backups)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith("muster-"))
                    .toList();
        }
    }
}
