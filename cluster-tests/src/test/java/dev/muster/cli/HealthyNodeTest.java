// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.cli.InProcessCli.Result;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.ClusterTest.Tls;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code muster doctor} and {@code muster debug bundle} on a host with a real node that requires TLS. */
@ClusterTest(embedded = true, nodes = 1, tls = Tls.REQUIRED, settings = "disk.reserve=1MiB")
final class HealthyNodeTest {
    @TempDir
    private Path folder;

    @Test
    @Tag("integration")
    void doctorFindsNothingOnceABackupIsRegistered(TestCluster cluster) throws IOException {
        TestNode node = cluster.node(1);
        String config = writeConfiguration(node);

        Result withoutBackup = InProcessCli.run(certificates(node), "doctor", "--config", config);
        assertThat(withoutBackup.out())
                .startsWith("note: no backup is registered")
                .hasLineCount(1);
        assertThat(withoutBackup.exitCode()).isZero();

        registerBackup(node);
        assertThat(InProcessCli.run(operator(node), "doctor", "--config", config))
                .isEqualTo(new Result(0, "everything is in order\n", ""));

        // Without certificates of the caller, the command uses those of the node.
        assertThat(InProcessCli.run(Map.of(), "doctor", "--config", config).exitCode())
                .isZero();
    }

    /** The command finds the log through the process of the node. */
    @Test
    @Tag("system")
    @ClusterTest(nodes = 1, tls = Tls.REQUIRED, settings = "disk.reserve=1MiB")
    void reportContainsTheNode(TestCluster cluster) throws IOException {
        TestNode node = cluster.node(1);
        registerBackup(node);
        Path bundle = folder.resolve("report.zip");

        InProcessCli.run(operator(node), "debug", "bundle", bundle.toString(), "--config", writeConfiguration(node));

        assertThat(textOf(bundle, "nodes/n1/metrics.txt")).contains("muster_");
        assertThat(textOf(bundle, "nodes/n1/ready.txt")).contains("[+]");
        assertThat(textOf(bundle, "events.json")).contains("backup");
        assertThat(textOf(bundle, "logs/node.log")).contains("muster");
        assertThat(textOf(bundle, "configuration.json")).contains("--disk.reserve=1MiB");
    }

    private String writeConfiguration(TestNode node) throws IOException {
        String yaml = node.arguments().stream()
                .map(argument -> argument.substring(2).replaceFirst("=", ": "))
                .collect(Collectors.joining("\n"));
        return Files.writeString(folder.resolve("muster.yaml"), yaml).toString();
    }

    private static Map<String, String> certificates(TestNode node) {
        Path tls = node.data().resolveSibling("tls");
        return Map.of(
                "MUSTER_CACERT", tls.resolve("ca.pem").toString(),
                "MUSTER_CERT", tls.resolve("operator.pem").toString(),
                "MUSTER_KEY", tls.resolve("operator-key.pem").toString());
    }

    private static Map<String, String> operator(TestNode node) {
        Map<String, String> environment = new HashMap<>(certificates(node));
        environment.put("MUSTER_ENDPOINTS", node.endpoint());
        return environment;
    }

    private static void registerBackup(TestNode node) {
        Result registered = InProcessCli.run(
                operator(node),
                "services",
                "register",
                "backup/b1",
                "--namespace",
                "muster",
                "--endpoint",
                "file://localhost:1");
        assertThat(registered.exitCode()).as(registered.err()).isZero();
    }

    private static String textOf(Path bundle, String part) throws IOException {
        try (ZipFile zip = new ZipFile(bundle.toFile())) {
            return new String(zip.getInputStream(zip.getEntry(part)).readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
