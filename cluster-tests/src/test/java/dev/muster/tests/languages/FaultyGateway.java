// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.languages;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntUnaryOperator;

/** A reverse proxy for one node that answers with errors of its own. Thread-safe. */
final class FaultyGateway implements AutoCloseable {
    private static final String KEY = "Idempotency-Key";

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final Map<String, Integer> attempts = new ConcurrentHashMap<>();
    private final String node;
    private volatile IntUnaryOperator statusOfAttempt = attempt -> 0;
    private volatile int firstRefusedAttempt = Integer.MAX_VALUE;

    FaultyGateway(TestNode node) throws IOException {
        this.node = "http://127.0.0.1:" + Drivers.httpPort(node);
        server.createContext("/muster/", this::handle);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/muster/";
    }

    /**
     * Sets the status for each attempt of a request, counted from 1; 0 lets the answer of the node pass. With all others but 429 the node
     * executes the request, too.
     */
    void answer(IntUnaryOperator status) {
        attempts.clear();
        statusOfAttempt = status;
    }

    /** From this attempt on, automatic keys reach the node with another epoch, as after a restore. */
    void refuseAutomaticKeysFrom(int attempt) {
        firstRefusedAttempt = attempt;
    }

    int mostAttempts() {
        return Collections.max(attempts.values());
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().toString().substring("/muster".length());
            int status = statusOfAttempt.applyAsInt(attempts.merge(path, 1, Integer::sum));
            byte[] body = "<html>error</html>".getBytes(UTF_8);
            if (status == 429) {
                exchange.getResponseHeaders().set("Retry-After", "2");
            } else {
                HttpResponse<byte[]> answer = forward(exchange, path);
                if (status == 0) {
                    status = answer.statusCode();
                    body = answer.body();
                }
            }
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private HttpResponse<byte[]> forward(HttpExchange exchange, String path) throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(node + path))
                .method(
                        exchange.getRequestMethod(),
                        BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes()));
        boolean isRefused = attempts.getOrDefault(path, 0) >= firstRefusedAttempt;
        for (String key : exchange.getRequestHeaders().getOrDefault(KEY, List.of())) {
            request.header(KEY, isRefused ? key.replaceFirst(":[0-9a-f]{16}:", ":0000000000000000:") : key);
        }
        return client.sendAsync(request.build(), BodyHandlers.ofByteArray()).join();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
