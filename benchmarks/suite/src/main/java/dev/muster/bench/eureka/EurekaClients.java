// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.eureka;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Applications that are registered in Eureka. Their requests are spread evenly over time and over the nodes. Thread-safe.
 */
public final class EurekaClients implements AutoCloseable {
    private static final int INSTANCES_PER_SERVICE = 10;
    private static final byte[] METADATA = "x".repeat(200).getBytes(StandardCharsets.US_ASCII);

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<URI> nodes;
    private final int count;
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    /** Used by the timer only. */
    private int next;

    private EurekaClients(List<URI> nodes, int count) {
        this.nodes = nodes;
        this.count = count;
    }

    /** Registers all applications, and begins to send their requests, once in each interval. */
    public static EurekaClients start(List<URI> nodes, int count, Duration interval) {
        EurekaClients clients = new EurekaClients(List.copyOf(nodes), count);
        for (int number = 0; number < count; number++) {
            var unused = new EurekaTarget(clients.node(number).resolve("apps/"))
                    .register(service(number), id(number), METADATA)
                    .join();
        }
        var unusedTimer = clients.timer.scheduleAtFixedRate(
                clients::sendNext, 0, interval.toNanos() / count, TimeUnit.NANOSECONDS);
        return clients;
    }

    private static String service(int number) {
        return "app-" + number / INSTANCES_PER_SERVICE;
    }

    private static String id(int number) {
        return "i-" + number;
    }

    private URI node(int number) {
        return nodes.get(number % nodes.size());
    }

    private void sendNext() {
        int number = next++ % count;
        URI apps = node(number).resolve("apps/");
        send(HttpRequest.newBuilder(apps.resolve(service(number).toUpperCase(Locale.ROOT) + "/" + id(number)))
                .PUT(HttpRequest.BodyPublishers.noBody()));
        send(HttpRequest.newBuilder(apps.resolve("delta")).header("Accept-Encoding", "gzip"));
    }

    private void send(HttpRequest.Builder request) {
        CompletableFuture<HttpResponse<Void>> response = client.sendAsync(
                request.header("Accept", "application/json").build(), HttpResponse.BodyHandlers.discarding());
        var unused = response.whenComplete((answer, error) -> {
            if (error != null) {
                failure.compareAndSet(null, error);
            } else if (answer.statusCode() != 200) {
                failure.compareAndSet(null, new IllegalStateException(answer.uri() + ": " + answer.statusCode()));
            }
        });
    }

    /** Fails if a request has failed. */
    public void check() {
        Throwable first = failure.get();
        if (first != null) {
            throw new IllegalStateException("a request of an application failed", first);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
