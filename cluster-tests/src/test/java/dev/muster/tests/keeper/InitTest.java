// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.cli.InProcessCli;
import dev.muster.client.Endpoint;
import dev.muster.client.ServiceInstance;
import dev.muster.support.FreePorts;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.ClusterTest.Tls;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.Programs;
import dev.muster.testing.TestCluster;
import dev.muster.tls.TlsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Real programs run from the manifests that {@code muster keeper init} prints, in a cluster with TLS and access control. */
@ClusterTest(embedded = true, nodes = 1, tls = Tls.REQUIRED)
@Tag("system")
@Timeout(value = 6, unit = TimeUnit.MINUTES)
final class InitTest {
    private static final Path JAR = Path.of("../integrations/tests/spring-jar/target/shop.jar");

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    private TestCluster cluster;
    private TlsFiles operator;

    @BeforeEach
    void findCredentials(TestCluster started) {
        cluster = started;
        operator = cluster.tls().orElseThrow();
    }

    @Test
    void aSpringBootJarServesWithTheRightsOfAdmitAndOnlyVariables() throws Exception {
        if (!Files.exists(JAR)) {
            throw Programs.skipped("the application is not built; use the profile applications");
        }
        Path jar = Files.copy(JAR, host.folder().resolve("shop.jar"));
        muster("keys", "create", "invoice", "--rate", "100");
        String folder = "--dir=" + operator.authorities().getParent();
        JsonObject files = json(muster("access", "admit", "shop", "--keyspace=invoice", folder, "-w", "json"));
        String manifest = muster("keeper", "init", "--", jar.toString()).out();
        assertThat(manifest).contains("/manage/health/readiness");

        InProcessCli.Result applied = start(
                "shop",
                manifest
                        + """
                environment:
                  JAVA_TOOL_OPTIONS: -XX:TieredStopAtLevel=1 -Xmx256m -Djava.io.tmpdir=%5$s
                  MUSTER_ENDPOINTS: %1$s
                  MUSTER_CACERT: %2$s
                  MUSTER_CERT: %3$s
                  MUSTER_KEY: %4$s
                  MUSTER_TLS_CA: %2$s
                  MUSTER_TLS_CERT: %3$s
                  MUSTER_TLS_KEY: %4$s
                """.formatted(
                                        String.join(",", cluster.endpoints()),
                                        files.get("ca"),
                                        files.get("certificate"),
                                        files.get("key"),
                                        host.folder()));

        assertThat(applied.err()).doesNotContain("loopback");
        assertThat(get("shop", "/api/order")).matches("1 \\d+");
        assertThat(get("shop", "/api/plain")).isEqualTo("1");
        assertThat(muster("keeper", "replace", "shop", "--dry-run").out()).contains("overlaps with the old process");
    }

    @Test
    void aDirectoryForNodeJsServesInPlaceAndFromAnotherDirectory() throws Exception {
        Programs.find("node");
        Path first = release("first release");
        String manifest = muster("keeper", "init", first.toString()).out();

        start("web", manifest);
        assertThat(get("web", "/")).isEqualTo("first release");

        Path second = release("second");
        host.manifest("web", manifest.replaceFirst("(?m)^folder: .*", "folder: " + second));
        assertThat(muster("keeper", "apply").out()).contains("overlaps with the old process");
        assertThat(get("web", "/")).isEqualTo("second");

        Files.writeString(second.resolve("server.mjs"), "// another version");
        InProcessCli.Result unchanged = muster("keeper", "apply");
        assertThat(unchanged.out()).isEqualToIgnoringNewLines("nothing to change");
        assertThat(unchanged.err()).contains("server.mjs has changed", "muster keeper replace web");

        assertThat(muster("services", "get", "keeper/web-host", "--namespace=muster", "-w", "json")
                        .out())
                .as("the addresses that maintenance of the host covers")
                .contains(cluster.client()
                        .lookup("web")
                        .instances()
                        .get(0)
                        .endpoints()
                        .get(0)
                        .host())
                .doesNotContain("${address}");
        assertThat(unit().get("maintenance").getAsString()).isEqualTo("no");
        muster("maintenance", "start", "--service=web", "--reason", "test", "--yes");
        await().until(() -> unit().get("maintenance").getAsString().equals("yes"));
        assertThat(unit().getAsJsonObject("ports").get("http").getAsInt()).isPositive();
    }

    @Test
    void applyNamesThePortsThatTheManifestDoesNotKnow() throws Exception {
        Programs.find("node");
        int fixed = FreePorts.next();
        Path folder = release("web");
        // The program opens the assigned port only after the test has seen the message about the fixed one.
        Files.writeString(folder.resolve("server.mjs"), """
                import { existsSync } from 'node:fs';
                import { createServer } from 'node:http';
                import { setTimeout } from 'node:timers/promises';
                createServer().listen(%d);
                while (!existsSync('go')) await setTimeout(50);
                createServer().listen(process.env.PORT);
                """.formatted(fixed));
        start("idle", "argv: [/bin/sleep, '600']\ntrial: 0s\n");
        host.manifest("web", muster("keeper", "init", folder.toString()).out().replace("trial: 10s", "trial: 0s"));

        Apply apply = Apply.begin(host).awaitStep("not ready; it listens at port " + fixed + ", but not at ");
        Files.createFile(folder.resolve("go"));
        apply.succeeds();

        apply.awaitStep("web: the program also listens at port " + fixed
                + ", where the process of the next deployment will collide");
    }

    private Path release(String name) throws IOException {
        Path folder = Files.createDirectory(host.folder().resolve(name));
        Files.copy(Versions.SOURCES.resolve("server.mjs"), folder.resolve("server.mjs"));
        Files.writeString(
                folder.resolve("package.json"), "{\"name\": \"web\", \"scripts\": {\"start\": \"node server.mjs\"}}");
        return folder;
    }

    /** Starts a keeper, and deploys the unit with it. */
    private InProcessCli.Result start(String unit, String manifest) throws IOException {
        Files.createDirectory(host.folder().resolve("manifests"));
        host.keeper(
                cluster,
                "--host=" + unit + "-host",
                Versions.freePorts(),
                "--cacert=" + operator.authorities(),
                "--cert=" + operator.certificate().orElseThrow(),
                "--key=" + operator.key().orElseThrow());
        await().atMost(Duration.ofMinutes(1)).ignoreExceptions().until(() -> host.send("{\"do\": \"ps\"}") != null);
        host.manifest(unit, manifest);
        return muster("keeper", "apply");
    }

    /** Calls the only instance at its listed address, which has to be one of this machine. */
    private String get(String service, String path) throws IOException, InterruptedException {
        List<ServiceInstance> instances =
                await().until(() -> cluster.client().lookup(service).instances(), found -> !found.isEmpty());
        assertThat(instances).hasSize(1);
        Endpoint http = instances.get(0).endpoints().stream()
                .filter(endpoint -> endpoint.name().equals("http"))
                .findFirst()
                .orElseThrow();
        assertThat(http.host()).matches("[0-9.]+|.*:.*");
        assertThat(NetworkInterface.getByInetAddress(InetAddress.getByName(http.host())))
                .isNotNull();
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + http.address() + path))
                .timeout(Duration.ofMinutes(1))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private JsonObject unit() {
        return json(muster("keeper", "ps", "-w", "json"))
                .getAsJsonArray("units")
                .get(0)
                .getAsJsonObject();
    }

    private InProcessCli.Result muster(String... words) {
        List<String> command = new ArrayList<>(List.of(words));
        if (words[0].equals("keeper")) {
            command.add(1, "--data=" + host.data());
        }
        InProcessCli.Result result = InProcessCli.run(
                Map.of(
                        "MUSTER_ENDPOINTS", String.join(",", cluster.endpoints()),
                        "MUSTER_CACERT", operator.authorities().toString(),
                        "MUSTER_CERT", operator.certificate().orElseThrow().toString(),
                        "MUSTER_KEY", operator.key().orElseThrow().toString()),
                Integer.MAX_VALUE,
                command.toArray(String[]::new));
        assertThat(result.exitCode()).as(result.err()).isEqualTo(command.contains("--dry-run") ? 10 : 0);
        return result;
    }

    private static JsonObject json(InProcessCli.Result result) {
        return JsonParser.parseString(result.out()).getAsJsonObject();
    }
}
