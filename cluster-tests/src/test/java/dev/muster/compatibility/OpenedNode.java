// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import dev.muster.reserved.FeatureLevels;
import dev.muster.server.MusterServer;
import dev.muster.server.config.ServerConfig;
import dev.muster.server.config.ServerConfigLoader;
import dev.muster.support.PortBlock;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;

/** A node of the current release that runs in the process of the test, on a recorded data folder and a free port. */
final class OpenedNode implements AutoCloseable {
    private final PortBlock ports;
    private final MusterServer server;

    private OpenedNode(PortBlock ports, MusterServer server) {
        this.ports = ports;
        this.server = server;
    }

    /** Starts a node with the names that {@code record-fixtures.sh} gives to its node and cluster, and waits until it is ready. */
    static OpenedNode open(Path data, String... settings) throws InterruptedException {
        PortBlock ports = PortBlock.reserve(1);
        List<String> arguments = new ArrayList<>(List.of(
                "--node=n1",
                "--cluster=fixtures",
                "--data=" + data,
                "--peers=n1=127.0.0.1:" + ports.port(0),
                "--preset=local",
                "--disk.reserve=1MiB",
                // The recorded events may be years old.
                "--events.keep-age=87600h"));
        arguments.addAll(List.of(settings));
        ServerConfig config = ServerConfigLoader.load(arguments, Map.of()).config();
        OpenedNode node = new OpenedNode(ports, MusterServer.start(config, (cause, message, why) -> {
            throw new AssertionError(message, why);
        }));
        HttpRequest probe = HttpRequest.newBuilder(URI.create("http://" + node.http() + "/readyz"))
                .build();
        HttpClient http = HttpClient.newHttpClient();
        await().until(() -> http.send(probe, BodyHandlers.discarding()).statusCode() == 200);
        return node;
    }

    /**
     * Starts a node on the data twice. Each time it has to serve at the floor, and to give the recorded answers.
     *
     * @param commands runs commands at an endpoint
     * @param ignored the paths of the fields that may differ
     */
    static void assertShows(
            Path data, Function<String, Answers> commands, Map<String, JsonElement> recorded, Pattern ignored)
            throws InterruptedException {
        for (String start : List.of("first start", "second start")) {
            try (OpenedNode node = open(data)) {
                Answers answers = commands.apply(node.endpoint());
                assertThat(answers.to("status").toString())
                        .as(start)
                        .contains("\"featureLevel\":" + FeatureLevels.FLOOR);
                RecordedData.assertSameAnswers(recorded, answers, ignored);
            }
        }
    }

    int port() {
        return ports.port(0);
    }

    String endpoint() {
        return "127.0.0.1:" + ports.port(0);
    }

    /** Returns the address of the HTTP port. */
    String http() {
        return "127.0.0.1:" + (ports.port(0) + 2);
    }

    @Override
    public void close() {
        server.close();
        ports.close();
    }
}
