// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.bridges;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.muster.support.Child;
import dev.muster.support.PortBlock;
import dev.muster.testing.Programs;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A process of Alertmanager, and a webhook to which it sends each alert by itself. Thread-safe. */
final class Alertmanager implements AutoCloseable {
    private static final Duration LIFETIME = Duration.ofMinutes(6);

    private final List<String> received = new CopyOnWriteArrayList<>();
    private final PortBlock ports;
    private final HttpServer webhook;
    private final Child process;
    private final String address;

    /** Skips the test if the program is not on the path. */
    Alertmanager(TestCluster cluster) throws IOException {
        Path program = Programs.find("prometheus-alertmanager", "alertmanager");
        Path folder = Files.createDirectories(cluster.folder().resolve("alertmanager"));
        webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/", this::receive);
        webhook.start();
        Path file = Files.writeString(folder.resolve("alertmanager.yml"), """
                route: {receiver: test, group_by: ['...'], group_wait: 0s, group_interval: 1s}
                receivers: [{name: test, webhook_configs: [{url: 'http://127.0.0.1:%d/'}]}]
                """.formatted(
                        webhook.getAddress().getPort()));
        ports = PortBlock.reserve(1);
        address = "127.0.0.1:" + ports.port(0);
        process = Child.of(
                        program.toString(),
                        "--config.file=" + file,
                        "--storage.path=" + folder.resolve("data"),
                        "--cluster.listen-address=",
                        "--web.listen-address=" + address)
                .lifetime(LIFETIME)
                .start(folder.resolve("alertmanager.log"));
    }

    String address() {
        return address;
    }

    /** What the webhook has received about services and hosts, such as "firing MusterHostDown 10.0.9.1". */
    List<String> received() {
        return List.copyOf(received);
    }

    private void receive(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        for (JsonElement alert : JsonParser.parseString(body).getAsJsonObject().getAsJsonArray("alerts")) {
            JsonObject labels = alert.getAsJsonObject().getAsJsonObject("labels");
            if (labels.has("service") || labels.has("host")) {
                received.add(alert.getAsJsonObject().get("status").getAsString() + " "
                        + Stream.of("alertname", "service", "host")
                                .filter(labels::has)
                                .map(name -> labels.get(name).getAsString())
                                .collect(Collectors.joining(" ")));
            }
        }
        exchange.sendResponseHeaders(200, -1);
        exchange.close();
    }

    @Override
    public void close() {
        process.stop();
        webhook.stop(0);
        ports.close();
    }
}
