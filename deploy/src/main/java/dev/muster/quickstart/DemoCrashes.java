// SPDX-License-Identifier: Apache-2.0
package dev.muster.quickstart;

import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes the {@link Demo} crash and measures the time until it answers again. As any client, it finds the service in the
 * registry. Not thread-safe.
 */
final class DemoCrashes {
    private static final Pattern IDENTITY = Pattern.compile("process (\\d+), heap (\\d+) MiB");
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(1);
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long POLL_MILLIS = 10;

    /** The process that answered. */
    private record Identity(long process, long heapMebibytes) {}

    private final ServiceView view;
    private final HttpClient http = HttpClient.newHttpClient();

    DemoCrashes(MusterClient client) {
        view = client.view("demo");
    }

    /** Kills the process and waits for its replacement. */
    void kill() throws InterruptedException, TimeoutException {
        Identity before = awaitOtherProcess(0);
        ProcessHandle process = ProcessHandle.of(before.process()).orElseThrow();
        long start = System.nanoTime();
        process.destroyForcibly();
        Identity after = awaitOtherProcess(before.process());
        System.out.printf(
                "killed        process %d; process %d answered %d ms later%n",
                before.process(), after.process(), millisSince(start));
    }

    /** Makes the process exhaust its heap and waits for its replacement. */
    void runOutOfMemory() throws InterruptedException, TimeoutException {
        Identity before = awaitOtherProcess(0);
        long start = System.nanoTime();
        for (ServiceInstance instance : view.instances()) {
            // The process ends without an answer.
            var unused = http.sendAsync(request(instance, "/oom"), BodyHandlers.discarding());
        }
        Identity after = awaitOtherProcess(before.process());
        System.out.printf(
                "out of memory with a heap of %d MiB; process %d with %d MiB took over %d ms later%n",
                before.heapMebibytes(), after.process(), after.heapMebibytes(), millisSince(start));
    }

    /** Waits until a process other than this one answers. With 0, any process is accepted. */
    private Identity awaitOtherProcess(long process) throws InterruptedException, TimeoutException {
        long start = System.nanoTime();
        while (System.nanoTime() - start < TIMEOUT_NANOS) {
            for (ServiceInstance instance : view.instances()) {
                Optional<Identity> identity = ask(instance).filter(found -> found.process() != process);
                if (identity.isPresent()) {
                    return identity.get();
                }
            }
            Thread.sleep(POLL_MILLIS);
        }
        throw new TimeoutException("no process but " + process + " of the service demo answered; the keeper's log is "
                + "keeper/keeper.log in the folder of the cluster");
    }

    /** Empty if the instance does not answer in time. */
    private Optional<Identity> ask(ServiceInstance instance) throws InterruptedException {
        try {
            Matcher answer = IDENTITY.matcher(
                    http.send(request(instance, "/"), BodyHandlers.ofString()).body());
            return answer.find()
                    ? Optional.of(new Identity(Long.parseLong(answer.group(1)), Long.parseLong(answer.group(2))))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static HttpRequest request(ServiceInstance instance, String path) {
        URI address = URI.create("http://" + instance.endpoint("http").address() + path);
        return HttpRequest.newBuilder(address).timeout(REQUEST_TIMEOUT).build();
    }

    private static long millisSince(long start) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
    }
}
