// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Sends requests to a service at a fixed rate, regardless of earlier responses, until it is closed. Thread-safe. */
final class Traffic implements AutoCloseable {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** A request that returns the status of the response. */
    interface Request {
        int status() throws IOException, InterruptedException;
    }

    private final Request request;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService executor = Executors.newCachedThreadPool();
    private final AtomicLong answered = new AtomicLong();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();

    private Traffic(int perSecond, Request request) {
        this.request = request;
        long micros = TimeUnit.SECONDS.toMicros(1) / perSecond;
        var _ = timer.scheduleAtFixedRate(() -> executor.execute(this::sendOnce), 0, micros, TimeUnit.MICROSECONDS);
    }

    /** Sends GET requests to one address. */
    static Traffic to(URI address, int perSecond) {
        return new Traffic(perSecond, () -> get(address));
    }

    /**
     * Sends GET requests to the instances of a view in turn. If an instance is unreachable, the request goes to the
     * next one.
     */
    static Traffic through(ServiceView view, int perSecond) {
        AtomicLong turn = new AtomicLong();
        return new Traffic(perSecond, () -> {
            List<ServiceInstance> instances = view.instances();
            int first = (int) (turn.getAndIncrement() % Math.max(1, instances.size()));
            for (int i = 0; i < instances.size(); i++) {
                ServiceInstance instance = instances.get((first + i) % instances.size());
                try {
                    return get(URI.create("http://" + instance.endpoint("http").address() + "/"));
                } catch (IOException e) {
                    // Try the next instance.
                }
            }
            throw new IOException("none of " + instances.size() + " instances could be reached");
        });
    }

    /** Sends each request once, to the instances of a view in turn, on a connection of its own. */
    static Traffic withoutRetries(ServiceView view, String path, int perSecond) {
        AtomicLong turn = new AtomicLong();
        return new Traffic(perSecond, () -> getAndClose(next(view, turn).resolve(path)));
    }

    /** Like {@link #withoutRetries}, but idle connections stay open. */
    static Traffic pooled(ServiceView view, int perSecond) {
        AtomicLong turn = new AtomicLong();
        return new Traffic(perSecond, () -> get(next(view, turn)));
    }

    /** Returns the number of responses with status 200. */
    long answered() {
        return answered.get();
    }

    /** Returns the time and the reason of each failed request. */
    List<String> failures() {
        return List.copyOf(failures);
    }

    /** Waits for this many further responses with status 200. */
    Traffic awaitMore(int count) {
        long target = answered() + count;
        await(count + " more requests are answered").atMost(TIMEOUT).until(() -> answered() >= target);
        return this;
    }

    /** Sends no further request, and waits for the pending ones, so that a hanging request counts as failed. */
    void finish() throws InterruptedException {
        for (ExecutorService threads : List.of(timer, executor)) {
            threads.shutdown();
            assertThat(threads.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .as("all requests have ended")
                    .isTrue();
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
        executor.shutdownNow();
    }

    private void sendOnce() {
        try {
            int status = request.status();
            if (status == 200) {
                answered.incrementAndGet();
            } else {
                failures.add(Instant.now() + " " + status);
            }
        } catch (IOException | RuntimeException e) {
            failures.add(Instant.now() + " " + e);
        } catch (InterruptedException e) {
            // The traffic was closed.
            Thread.currentThread().interrupt();
        }
    }

    private static URI next(ServiceView view, AtomicLong turn) throws IOException {
        List<ServiceInstance> instances = view.instances();
        if (instances.isEmpty()) {
            throw new IOException("the view has no instance");
        }
        ServiceInstance instance = instances.get((int) (turn.getAndIncrement() % instances.size()));
        return URI.create("http://" + instance.endpoint("http").address() + "/");
    }

    private static int getAndClose(URI address) throws IOException {
        try (Socket socket = new Socket(address.getHost(), address.getPort())) {
            socket.setSoTimeout((int) REQUEST_TIMEOUT.toMillis());
            socket.getOutputStream()
                    .write(("GET " + address.getPath() + " HTTP/1.0\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (response.isEmpty()) {
                throw new IOException(address + " closed the connection without a response");
            }
            return Integer.parseInt(response.split(" ", 3)[1]);
        }
    }

    private static int get(URI address) throws IOException, InterruptedException {
        return HTTP.send(
                        HttpRequest.newBuilder(address).timeout(REQUEST_TIMEOUT).build(),
                        HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }
}
