// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.eureka;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** Sends one request after the other through the gateway, and keeps the failures. Thread-safe. */
final class Browser implements AutoCloseable {
    /** By a route to {@code lb://shop}, and by the route that the gateway derives from the registry. */
    private static final List<String> PAGES =
            List.of("/route/feign", "/route/rest", "/route/web", "/shop/feign", "/shop/rest", "/shop/web");

    /** The first request to a new instance creates its load balancer and its HTTP client. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    private final HttpClient http = HttpClient.newHttpClient();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicInteger requests = new AtomicInteger();
    private final Thread thread = new Thread(this::run, "browser");
    private volatile String gateway;

    Browser(String gateway) {
        this.gateway = gateway;
        thread.start();
    }

    void use(String otherGateway) {
        gateway = otherGateway;
    }

    /** The number of requests that have an answer. */
    int requests() {
        return requests.get();
    }

    Queue<String> failures() {
        return failures;
    }

    private void run() {
        try {
            while (true) {
                for (String page : PAGES) {
                    request(gateway + page);
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void request(String address) throws InterruptedException {
        try {
            HttpResponse<String> response = http.send(
                    HttpRequest.newBuilder(URI.create(address))
                            .timeout(MAX_WAIT)
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != 200 || !response.body().equals("books")) {
                failures.add(address + ": " + response.statusCode() + " " + response.body());
            }
        } catch (IOException e) {
            failures.add(address + ": " + e);
        }
        requests.incrementAndGet();
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
