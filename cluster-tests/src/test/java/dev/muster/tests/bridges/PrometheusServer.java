// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.bridges;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import dev.muster.support.Child;
import dev.muster.testing.Programs;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.StreamSupport;

/** A process of Prometheus that learns the nodes of a cluster from any of them, and scrapes them twice a second. */
final class PrometheusServer implements AutoCloseable {
    private static final int HTTP_PORT_OFFSET = 2;
    private static final Duration LIFETIME = Duration.ofMinutes(6);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private final HttpClient http = HttpClient.newHttpClient();
    private final Child process;
    private final int port;

    private PrometheusServer(Child process, int port) {
        this.process = process;
        this.port = port;
    }

    /**
     * Starts the server with these rules. Alerts fire after one second, whatever the rules say. Skips the test if there is no
     * Prometheus on the path.
     */
    static PrometheusServer start(TestCluster cluster, Path rules) throws IOException {
        List<String> discoveries = cluster.nodes().stream()
                .map(node -> "{refresh_interval: 1s, url: 'http://127.0.0.1:%d/v1/prometheus/nodes'}"
                        .formatted(node.port() + HTTP_PORT_OFFSET))
                .toList();
        return start(cluster, rules, """
                rule_files: [alerts.yml]
                scrape_configs:
                  - job_name: muster
                    http_sd_configs: %s
                """.formatted(discoveries));
    }

    /** Starts the server with these rules and this configuration, which has no part "global". */
    static PrometheusServer start(TestCluster cluster, Path rules, String configuration) throws IOException {
        Path program = Programs.find("prometheus");
        Path folder = Files.createDirectories(cluster.folder().resolve("prometheus"));
        Files.writeString(folder.resolve("alerts.yml"), Files.readString(rules).replaceAll("for: \\w+", "for: 1s"));
        Path file = Files.writeString(
                folder.resolve("prometheus.yml"),
                "global: {scrape_interval: 500ms, scrape_timeout: 500ms, evaluation_interval: 500ms}\n"
                        + configuration);
        int port = cluster.sparePort();
        Child process = Child.of(
                        program.toString(),
                        "--config.file=" + file,
                        "--storage.tsdb.path=" + folder.resolve("data"),
                        "--web.listen-address=127.0.0.1:" + port)
                .lifetime(LIFETIME)
                .start(folder.resolve("prometheus.log"));
        return new PrometheusServer(process, port);
    }

    /** Returns the series that match the query, as JSON. Fails if the server does not answer or rejects the query. */
    List<String> query(String query) {
        return get("query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8), "result").stream()
                .map(JsonElement::toString)
                .toList();
    }

    /** Returns the names of the alerts that fire. */
    List<String> firingAlerts() {
        return get("alerts", "alerts").stream()
                .map(JsonElement::getAsJsonObject)
                .filter(alert -> alert.get("state").getAsString().equals("firing"))
                .map(alert -> alert.getAsJsonObject("labels").get("alertname").getAsString())
                .toList();
    }

    /** Returns the addresses of all targets. */
    List<String> targets() {
        return get("targets?state=active", "activeTargets").stream()
                .map(target -> target.getAsJsonObject()
                        .getAsJsonObject("discoveredLabels")
                        .get("__address__")
                        .getAsString())
                .toList();
    }

    private List<JsonElement> get(String path, String list) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/v1/" + path))
                .timeout(REQUEST_TIMEOUT)
                .build();
        try {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != 200) {
                throw new IllegalStateException(path + ": " + response.body());
            }
            return StreamSupport.stream(
                            JsonParser.parseString(response.body())
                                    .getAsJsonObject()
                                    .getAsJsonObject("data")
                                    .getAsJsonArray(list)
                                    .spliterator(),
                            false)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        process.stop();
    }
}
