// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.cli.InProcessCli.Result;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code muster doctor} and {@code muster debug bundle} on a host with a real node that requires TLS. */
final class HealthyNodeTest {
    @TempDir
    private Path folder;

    @Test
    void doctorFindsNothingAndAReportContainsTheNode() throws IOException {
        try (TestCluster cluster = TestCluster.named("doctor")
                .embedded(true)
                .nodes(1)
                .tls(true)
                .setting("disk.reserve=1MiB")
                .start()) {
            TestNode node = cluster.node(1);
            Path tls = node.data().resolveSibling("tls");
            Map<String, String> environment = new HashMap<>(Map.of(
                    "MUSTER_CACERT", tls.resolve("ca.pem").toString(),
                    "MUSTER_CERT", tls.resolve("operator.pem").toString(),
                    "MUSTER_KEY", tls.resolve("operator-key.pem").toString()));
            Path config = Files.writeString(
                    folder.resolve("muster.yaml"),
                    node.arguments().stream()
                            .map(argument -> argument.substring(2).replaceFirst("=", ": "))
                            .collect(Collectors.joining("\n")));

            Result withoutBackup = InProcessCli.run(environment, "doctor", "--config", config.toString());
            assertThat(withoutBackup.out())
                    .startsWith("note: no backup is registered")
                    .hasLineCount(1);
            assertThat(withoutBackup.exitCode()).isZero();

            environment.put("MUSTER_ENDPOINTS", node.endpoint());
            InProcessCli.run(
                    environment,
                    "services",
                    "register",
                    "backup/b1",
                    "--namespace",
                    "muster",
                    "--endpoint",
                    "file://localhost:1");
            assertThat(InProcessCli.run(environment, "doctor", "--config", config.toString()))
                    .isEqualTo(new Result(0, "everything is in order\n", ""));

            // Without certificates of the caller, the command uses those of the node.
            assertThat(InProcessCli.run(Map.of(), "doctor", "--config", config.toString())
                            .exitCode())
                    .isZero();

            Path bundle = folder.resolve("report.zip");
            InProcessCli.run(environment, "debug", "bundle", bundle.toString(), "--config", config.toString());
            assertThat(textOf(bundle, "nodes/n1/metrics.txt")).contains("muster_");
            assertThat(textOf(bundle, "nodes/n1/ready.txt")).contains("[+]");
            assertThat(textOf(bundle, "events.json")).contains("backup");
            assertThat(textOf(bundle, "logs/node.log")).contains("muster");
            assertThat(textOf(bundle, "configuration.json")).contains("--disk.reserve=1MiB");
        }
    }

    private static String textOf(Path bundle, String part) throws IOException {
        try (ZipFile zip = new ZipFile(bundle.toFile())) {
            return new String(zip.getInputStream(zip.getEntry(part)).readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
