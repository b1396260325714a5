// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.bridges;

import dev.muster.client.AccessAdmin;
import dev.muster.support.Child;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.ClusterTest.Tls;
import dev.muster.testing.Programs;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Clients that generators make from the description of the HTTP API work without changes, on a cluster with TLS and restricted
 * access. Skipped if a generator is not installed.
 */
@ClusterTest(embedded = true, nodes = 1, tls = Tls.REQUIRED)
@Timeout(180)
@Tag("system")
final class GeneratedClientsTest {
    private static final Path CLIENTS = Path.of("src", "test", "resources", "clients");
    private static final String DESCRIPTION = "openapi.json";

    @Test
    void pythonClientOfOpenApiGenerator(TestCluster cluster) throws Exception {
        String python = Programs.find("python-pydantic", "python3").toString();
        String generator = Programs.find("openapi-generator-cli").toString();
        Path folder = Files.createDirectories(cluster.folder().resolve("python"));
        List<String> libraries =
                List.of(python, "-c", "import dateutil, urllib3; from pydantic import field_validator");
        if (Child.of(libraries).run().code() != 0) {
            throw Programs.skipped("python3 lacks one of dateutil, urllib3 and pydantic 2");
        }
        String token = describe(cluster, folder);

        run(
                cluster,
                folder,
                generator,
                "generate",
                "-g",
                "python",
                "-i",
                DESCRIPTION,
                "-o",
                ".",
                "--package-name=muster_client");
        Files.copy(CLIENTS.resolve("client.py"), folder.resolve("client.py"));
        run(cluster, folder, python, "client.py", url(cluster), token, authority(cluster));
    }

    @Test
    void typescriptClientOfOpenApiTypescript(TestCluster cluster) throws Exception {
        String node = Programs.find("node").toString();
        String compiler = Programs.find("tsc").toString();
        Path generator = Programs.find("openapi-typescript");
        Path folder = Files.createDirectories(cluster.folder().resolve("typescript"));
        String token = describe(cluster, folder);

        // The generator is in node_modules/.bin, beside the library that uses its types.
        Files.createSymbolicLink(
                folder.resolve("node_modules"),
                generator.toAbsolutePath().getParent().getParent());
        Files.writeString(folder.resolve("package.json"), "{\"type\":\"module\"}");
        run(cluster, folder, generator.toString(), DESCRIPTION, "--output", "muster.d.ts");
        Files.copy(CLIENTS.resolve("client.ts"), folder.resolve("client.ts"));
        run(cluster, folder, compiler, "--strict", "--target", "es2022", "--module", "nodenext", "client.ts");
        run(cluster, folder, node, "client.js", url(cluster), token);
    }

    /** Saves the description of the API. Returns a token for a program that registers, and takes numbers. */
    private static String describe(TestCluster cluster, Path folder) throws IOException, InterruptedException {
        AccessAdmin access = cluster.client().access();
        access.setPrincipal("generated", List.of("operator"));
        String url = url(cluster) + "/v1/" + DESCRIPTION;
        run(
                cluster,
                folder,
                "curl",
                "--silent",
                "--fail",
                "--cacert",
                authority(cluster),
                "--output",
                DESCRIPTION,
                url);
        return access.createToken("generated", folder.getFileName().toString(), Optional.empty());
    }

    private static String url(TestCluster cluster) {
        return "https://127.0.0.1:" + (cluster.node(1).port() + 2);
    }

    private static String authority(TestCluster cluster) {
        return cluster.tls().orElseThrow().authorities().toAbsolutePath().toString();
    }

    private static void run(TestCluster cluster, Path folder, String... command) {
        Child.of(command)
                .in(folder)
                .with(Map.of("NODE_EXTRA_CA_CERTS", authority(cluster)))
                .runOrFail();
    }
}
