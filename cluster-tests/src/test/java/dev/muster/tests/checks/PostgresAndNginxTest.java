// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.checks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonParser;
import dev.muster.cli.InProcessCli;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceView;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A real PostgreSQL and a real nginx from one file. Their two checkers are units of a keeper, with the manifest of the distribution. */
@ClusterTest(
        embedded = true,
        nodes = 1,
        settings = {"consul=on", "dns=on"})
@Tag("system")
final class PostgresAndNginxTest {
    private static final int HTTP_OFFSET = 2;
    private static final int DNS_OFFSET = 3;
    private static final Path EXAMPLE = Path.of("../deploy/src/main/dist/conf/keeper/checker.yaml.example");

    /** The interval, four timeouts, and 3 s. */
    private static final Duration STATED_TIME = Duration.ofSeconds(1 + 4 * 2 + 3);

    private static final String FILE = """
            owner: servers
            instances:
              - service: db
                id: pg-1
                endpoints:
                  sql: {host: 127.0.0.1, port: %d, protocol: postgres}
                check: {tcp: sql, every: 1s}
              - service: web
                id: nginx-1
                endpoints:
                  http: {host: 127.0.0.1, port: %d, protocol: http}
                check: {http: http, path: /health, every: 1s}
            """;

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    private final HttpClient http = HttpClient.newHttpClient();
    private TestCluster cluster;
    private Map<String, ServiceView> views;

    @BeforeEach
    void follow(TestCluster started) {
        cluster = started;
        MusterClient client = cluster.client();
        views = Map.of("db", client.view("db"), "web", client.view("web"));
    }

    @Test
    @Timeout(value = 240, unit = TimeUnit.SECONDS)
    void allReadersFollowWhileTheyAreStoppedFrozenAndStarted(@TempDir Path folder) throws IOException {
        try (RealServer nginx = RealServer.nginx(folder, cluster.folder().resolve("nginx.out"));
                RealServer postgres = RealServer.postgres(
                        folder.resolve("data"), cluster.folder().resolve("postgres.out"))) {
            postgres.start();
            nginx.start();
            Path file =
                    Files.writeString(folder.resolve("servers.yaml"), FILE.formatted(postgres.port(), nginx.port()));
            String applied = muster("apply", "-f", file.toString());
            assertThat(muster("explain", "db")).as(applied).contains("starting", "no checker of the group default");
            await().pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(
                            () -> assertThat(muster("doctor")).contains("2 health checks do not run (group default)"));

            startCheckers("127.0.0.1:" + postgres.port() + "," + nginx.port());
            awaitServing("db", "web");

            disturb(postgres, "db", "web");
            disturb(nginx, "web", "db");
            assertThat(muster("doctor")).doesNotContain("health check", "its check");
        }
    }

    private void disturb(RealServer server, String service, String other) throws IOException {
        server.stop();
        awaitServing(other);
        assertReason(service, "refused");
        server.start();
        awaitServing(service, other);

        server.freeze();
        awaitServing(other);
        assertReason(service, "timeout");
        server.thaw();
        awaitServing(service, other);
    }

    private void startCheckers(String allowed) throws IOException {
        String program = "'%s/bin/java', -Xmx64m, '-XX:TieredStopAtLevel=1', -cp, '%s', dev.muster.cli.Main"
                .formatted(System.getProperty("java.home"), System.getProperty("java.class.path"));
        String manifest = Files.readString(EXAMPLE)
                .replaceFirst("--allow, .*", "--allow, '" + allowed + "']")
                .replaceFirst("(MUSTER_ENDPOINTS: ).*", "$1" + cluster.node(1).endpoint())
                .replaceAll(".*\\.pem\n", "")
                .replace("/opt/muster/bin/muster", program);
        host.manifest("checker-1", manifest);
        host.manifest("checker-2", manifest);
        host.keeper(cluster);
        ServiceView checkers = cluster.client().view("muster", "checker.default");
        await().untilAsserted(() -> assertThat(checkers.instances()).hasSize(2));
    }

    private void awaitServing(String... services) {
        await().atMost(STATED_TIME).pollInterval(Duration.ofMillis(200)).untilAsserted(() -> {
            for (Map.Entry<String, ServiceView> view : views.entrySet()) {
                String service = view.getKey();
                int count = List.of(services).contains(service) ? 1 : 0;
                assertThat(view.getValue().instances())
                        .as("view of %s", service)
                        .hasSize(count);
                assertThat(addressesInDns(service)).as("DNS of %s", service).isEqualTo(count);
                assertThat(consul("service/" + service + "?passing"))
                        .as("Consul's list of %s", service)
                        .hasSize(count);
            }
        });
    }

    private void assertReason(String service, String problem) {
        String result = problem + ", seen by \\S+ and ";
        assertThat(muster("explain", service)).containsPattern("its status is down.*its check fails \\(" + result);
        assertThat(muster("doctor")).containsPattern("note: default/" + service + "/.*" + result);
        assertThat(consul("checks/" + service).toString()).containsPattern("\"Output\":\"" + result);
    }

    @SuppressWarnings("BanJNDI") // Justification: reads DNS records of a node of the test, and no objects.
    private int addressesInDns(String service) throws NamingException {
        Properties settings = new Properties();
        settings.setProperty(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        settings.setProperty(
                Context.PROVIDER_URL, "dns://127.0.0.1:" + (cluster.node(1).port() + DNS_OFFSET));
        DirContext resolver = new InitialDirContext(settings);
        try {
            return resolver.getAttributes(service + ".service.muster", new String[] {"A"})
                    .size();
        } catch (NameNotFoundException none) {
            return 0;
        } finally {
            resolver.close();
        }
    }

    private JsonArray consul(String list) {
        URI url = URI.create("http://127.0.0.1:" + (cluster.node(1).port() + HTTP_OFFSET) + "/v1/health/" + list);
        return JsonParser.parseString(
                        http.sendAsync(HttpRequest.newBuilder(url).build(), HttpResponse.BodyHandlers.ofString())
                                .join()
                                .body())
                .getAsJsonArray();
    }

    /** Runs a command as on a host without a node, and returns all of its output. */
    private String muster(String... arguments) {
        InProcessCli.Result result = InProcessCli.run(
                Map.of(
                        "MUSTER_ENDPOINTS",
                        cluster.node(1).endpoint(),
                        "MUSTER_CONFIG",
                        host.folder().resolve("none.yaml").toString(),
                        "MUSTER_KEEPER_DATA",
                        host.data().toString()),
                arguments);
        return result.out() + result.err();
    }
}
