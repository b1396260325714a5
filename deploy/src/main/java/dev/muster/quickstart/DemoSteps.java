// SPDX-License-Identifier: Apache-2.0
package dev.muster.quickstart;

import dev.muster.client.EventQuery;
import dev.muster.client.EventStream;
import dev.muster.client.EventType;
import dev.muster.client.MusterClient;
import dev.muster.quickstart.DemoCaller.Identity;
import dev.muster.reserved.IncidentFields;
import dev.muster.reserved.IncidentType;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/** Makes the keeper restart, heal and deploy the {@link Demo}, and prints what a caller notices. Not thread-safe. */
final class DemoSteps {
    private static final String SERVICE = "demo";
    private static final String HEALED = "memory_error_with_restart_after";

    /**
     * How long to wait for the keeper's analysis of the heap dump. The wait is limited because no analysis follows if there was no room
     * for the dump.
     */
    private static final int ANALYSIS_SECONDS = 20;

    private final MusterClient client;
    private final DemoCaller caller;

    DemoSteps(MusterClient client) {
        this.client = client;
        this.caller = new DemoCaller(client.view(SERVICE));
    }

    /** Kills the process and waits for its replacement. */
    void kill() throws InterruptedException, TimeoutException {
        Identity before = call("/");
        long start = System.nanoTime();
        ProcessHandle.of(before.process()).orElseThrow().destroyForcibly();
        Identity after = caller.callUntil("/", "a new process", answer -> answer.process() != before.process());
        System.out.printf(
                "  killed process %d; process %d answered %d ms later%n",
                before.process(), after.process(), TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
    }

    /** Starts the leak, and calls the service until the keeper has replaced it and reported the cause. */
    void leak() throws InterruptedException, TimeoutException {
        long newest = client.events()
                .list(EventQuery.all().newestFirst(true))
                .findFirst()
                .orElseThrow()
                .sequence();
        EventQuery incidents =
                EventQuery.all().service(SERVICE).types(EventType.CLIENT).fromSequence(newest + 1);
        Identity before = call("/leak");
        System.out.printf("  process %d leaks, with a heap of %d MiB%n", before.process(), before.heapMebibytes());
        AtomicBoolean healed = new AtomicBoolean();
        CompletableFuture<String> diagnosis = new CompletableFuture<>();
        EventStream reports = client.events().tail(incidents, event -> {
            Map<String, String> fields = IncidentFields.parse(event.cause());
            if (event.kind().equals(IncidentType.MEMORY_ERROR_WITH_RESTART_BEFORE.eventKind())) {
                System.out.println(
                        Boolean.parseBoolean(fields.get("early"))
                                ? "  the keeper sees that the heap is about to fill up, and starts a second process"
                                : "  the keeper sees that the heap is full, and starts a second process");
            } else if (event.kind().equals(IncidentType.MEMORY_DIAGNOSED.eventKind())) {
                diagnosis.complete(fields.getOrDefault("holder", ""));
            }
            healed.compareAndSet(false, event.kind().equals(HEALED));
        });
        try (reports) {
            Identity after = caller.callUntil(
                    "/",
                    "a larger heap, and the event " + HEALED,
                    answer -> healed.get() && answer.heapMebibytes() > before.heapMebibytes());
            System.out.printf(
                    "  process %d has taken over with %d MiB; %s%n",
                    after.process(), after.heapMebibytes(), caller.summary());
            String holder = diagnosis
                    .completeOnTimeout("", ANALYSIS_SECONDS, TimeUnit.SECONDS)
                    .join();
            System.out.println(
                    holder.isEmpty()
                            ? "  'muster keeper incidents' leads to the field that leaks"
                            : "  the keeper has found the field that leaks: " + holder);
        }
    }

    /** Calls the service while a command deploys it. Returns whether the command has brought another version. */
    boolean deploy(List<String> command) throws IOException, InterruptedException, TimeoutException {
        Identity before = call("/");
        Process deployment = new ProcessBuilder(command).inheritIO().start();
        try {
            Identity after = caller.callUntil("/", "the end of the deployment", answer -> !deployment.isAlive());
            System.out.printf(
                    "  version %s answered before, and version %s answers now; %s%n",
                    before.version(), after.version(), caller.summary());
            return deployment.exitValue() == 0 && !after.version().equals(before.version());
        } finally {
            deployment.destroy();
        }
    }

    private Identity call(String path) throws InterruptedException, TimeoutException {
        return caller.callUntil(path, "an answer", answer -> true);
    }
}
