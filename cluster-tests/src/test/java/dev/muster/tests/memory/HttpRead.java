// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.config.node.Ports;
import dev.muster.testing.TestNode;
import dev.muster.testing.history.Operation.Outcome;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A {@code GET} of the API or of a bridge. */
record HttpRead(String path, String accept) implements Read {
    private static final String JSON = "application/json";
    private static final String EVENTS = "text/event-stream";
    private static final int TIMEOUT_MILLIS = 120_000;
    private static final Path BRIDGES = Path.of("../common/registry-bridges/src/main/java/dev/muster/bridge");

    /** Takes the reads of the API from its description, and those of the bridges from the code that selects them. */
    static List<Read> all(TestNode node, String service, String id, String keyspace) throws IOException {
        List<Read> reads = new ArrayList<>();
        Stream.of("/metrics", "/metrics/services", "/livez", "/", "/v1/openapi.json")
                .forEach(path -> reads.add(new HttpRead(path, JSON)));
        String document;
        try (InputStream in = new HttpRead("/v1/openapi.json", JSON).open(node).getInputStream()) {
            document = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
        JsonParser.parseString(document)
                .getAsJsonObject()
                .getAsJsonObject("paths")
                .asMap()
                .forEach((template, methods) -> {
                    JsonObject get = methods.getAsJsonObject().getAsJsonObject("get");
                    if (get != null) {
                        String path = template.replace("{service}", service)
                                .replace("{id}", id)
                                .replace("{keyspace}", keyspace);
                        reads.add(new HttpRead(path + query(path, get, service), JSON));
                        if (get.getAsJsonObject("responses").toString().contains(EVENTS)) {
                            reads.add(new HttpRead(path, EVENTS));
                        }
                    }
                });
        for (String path : literals("eureka/EurekaBridge.java", "case \"GET ([^\"]+)\"")) {
            reads.add(new HttpRead("/eureka/" + path.replace("APP", service).replace("ID", id), JSON));
        }
        for (String path : literals("consul/ConsulBridge.java", "case \"([^\"]+)\" -> \\{(?![^;]*caller, name\\))")) {
            reads.add(new HttpRead("/v1/" + path, JSON));
        }
        for (String path : literals("consul/ConsulBridge.java", "case \"([^\"]+)\" -> \\{(?=[^;]*caller, name\\))")) {
            reads.add(new HttpRead("/v1/" + path + "/" + (path.endsWith("state") ? "any" : service), JSON));
        }
        for (String path : literals("consul/agent/AgentCall.java", "\"GET\", \"([^\"]+)\"")) {
            reads.add(new HttpRead("/v1/agent/" + path + (path.endsWith("/") ? id : ""), JSON));
        }
        return reads;
    }

    private static String query(String path, JsonObject operation, String service) {
        if (path.equals("/v1/maintenance/preview")) {
            return "?service=" + service;
        }
        return operation.toString().contains("\"pageSize\"") ? "?pageSize=1000" : "";
    }

    private static List<String> literals(String file, String pattern) throws IOException {
        List<String> found = Pattern.compile(pattern)
                .matcher(Files.readString(BRIDGES.resolve(file)))
                .results()
                .map(match -> match.group(1))
                .toList();
        assertThat(found).as("the paths in " + file).isNotEmpty();
        return found;
    }

    HttpURLConnection open(TestNode node) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create("http://127.0.0.1:" + (node.port() + Ports.HTTP_OFFSET) + path)
                        .toURL()
                        .openConnection();
        connection.setRequestProperty("Accept", accept);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        return connection;
    }

    @Override
    public Call start(TestNode node) {
        try {
            return new HttpCall(open(node));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private final class HttpCall implements Call {
        private final HttpURLConnection connection;
        private final CompletableFuture<Integer> status = new CompletableFuture<>();

        HttpCall(HttpURLConnection connection) {
            this.connection = connection;
            new Thread(() -> {
                        try {
                            status.complete(connection.getResponseCode());
                        } catch (IOException | RuntimeException e) {
                            status.completeExceptionally(e);
                        }
                    })
                    .start();
        }

        @Override
        public void awaitBeginning() {
            // Only clients of Consul register at an agent. 503 is the answer to a read that has waited too long for its
            // turn.
            assertThat(status.join()).as(path).isIn(200, 429, 503, path.startsWith("/v1/agent/service/") ? 404 : 200);
        }

        @Override
        public Outcome finish() {
            awaitBeginning();
            if (status.join() == 429 || status.join() == 503) {
                assertThat(connection.getHeaderField("Retry-After")).as(path).isNotNull();
                return Outcome.REFUSED;
            }
            if (status.join() == 200) {
                readBody();
            }
            return Outcome.COMPLETE;
        }

        /** A body that ends too early is an error. */
        private void readBody() {
            try {
                InputStream in = new BufferedInputStream(connection.getInputStream());
                if (!accept.equals(EVENTS)) {
                    in.transferTo(OutputStream.nullOutputStream());
                    return;
                }
                for (int last = 0, next = in.read(); last != '\n' || next != '\n'; last = next, next = in.read()) {
                    if (next < 0) {
                        throw new IOException("the stream has ended before its first event");
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(path, e);
            }
        }

        @Override
        public void close() {
            connection.disconnect();
        }
    }
}
