// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.languages;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.muster.client.Endpoint;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Calls the instances of a view, which answer with their pid. No call is repeated, as an HTTP client might do it. Thread-safe. */
final class SteadyCalls implements AutoCloseable {
    /** An instance gets calls for this time after it has left the view, as from a caller whose view is behind. */
    private static final Duration LAG = Duration.ofMillis(400);

    private static final Duration PAUSE = Duration.ofMillis(25);
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final Pattern ANSWER = Pattern.compile("(?s)HTTP/1\\.[01] 200 .*\r\n\r\n(\\d+)");

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Set<Long> pids = ConcurrentHashMap.newKeySet();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final ServiceView view;

    private List<ServiceInstance> instances = List.of();
    private long listedAt;

    SteadyCalls(ServiceView view) {
        this.view = view;
        var _ = thread.scheduleWithFixedDelay(this::callOne, 0, PAUSE.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** The processes that have answered. */
    Set<Long> pids() {
        return Set.copyOf(pids);
    }

    List<String> failures() {
        return List.copyOf(failures);
    }

    private void callOne() {
        try {
            long now = System.nanoTime();
            List<ServiceInstance> listed = view.instances();
            if (!listed.isEmpty()) {
                instances = listed;
                listedAt = now;
            }
            if (!instances.isEmpty() && now - listedAt < LAG.toNanos()) {
                call(instances.get(0).endpoint("http"));
            }
        } catch (IOException | RuntimeException e) {
            failures.add(e.toString());
        }
    }

    private void call(Endpoint endpoint) throws IOException {
        try (Socket socket = new Socket(endpoint.host(), endpoint.port())) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write("GET / HTTP/1.0\r\nHost: test\r\n\r\n".getBytes(US_ASCII));
            String answer = new String(socket.getInputStream().readAllBytes(), US_ASCII);
            Matcher pid = ANSWER.matcher(answer);
            if (!pid.matches()) {
                throw new IOException("unexpected answer: " + answer);
            }
            pids.add(Long.parseLong(pid.group(1)));
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
