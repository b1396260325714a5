// SPDX-License-Identifier: Apache-2.0
package dev.muster.quickstart;

import dev.muster.client.Endpoint;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Calls the {@link Demo} at the address that a view of the registry currently lists, and counts the failed calls. Not thread-safe. */
final class DemoCaller {
    private static final Pattern IDENTITY = Pattern.compile("version (\\S+), process (\\d+), heap (\\d+) MiB");
    private static final int CALL_TIMEOUT_MILLIS = 10_000;
    private static final long PAUSE_MILLIS = 20;

    /** The time after which {@link #callUntil} gives up. It is long, because it only has to end a step that hangs. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** The process that answered. */
    record Identity(String version, long process, long heapMebibytes) {}

    private final ServiceView view;
    private int calls;
    private int failures;

    DemoCaller(ServiceView view) {
        this.view = view;
    }

    /** Repeats a call until an answer meets the condition, and returns that answer. */
    Identity callUntil(String path, String expected, Predicate<Identity> condition)
            throws InterruptedException, TimeoutException {
        long start = System.nanoTime();
        calls = 0;
        failures = 0;
        while (System.nanoTime() - start < TIMEOUT.toNanos()) {
            Optional<Identity> answer = view.instances().stream().findFirst().flatMap(instance -> call(instance, path));
            calls++;
            if (answer.isEmpty()) {
                failures++;
            } else if (condition.test(answer.get())) {
                return answer.get();
            }
            Thread.sleep(PAUSE_MILLIS);
        }
        throw new TimeoutException("the service demo: expected " + expected + " within " + TIMEOUT.toSeconds()
                + " s; the keeper's log is keeper/keeper.log in the folder of the cluster");
    }

    /** Describes the calls of the last {@link #callUntil}. */
    String summary() {
        return failures + " of " + calls + " calls failed";
    }

    /**
     * Calls the instance once; empty if the call fails. Each call has its own connection, because a deployment waits for open connections
     * to close.
     */
    private static Optional<Identity> call(ServiceInstance instance, String path) {
        Endpoint endpoint = instance.endpoint("http");
        try (Socket socket = new Socket(endpoint.host(), endpoint.port())) {
            socket.setSoTimeout(CALL_TIMEOUT_MILLIS);
            socket.getOutputStream().write(("GET " + path + " HTTP/1.0\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            Matcher answer =
                    IDENTITY.matcher(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
            return answer.find()
                    ? Optional.of(new Identity(
                            answer.group(1), Long.parseLong(answer.group(2)), Long.parseLong(answer.group(3))))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
