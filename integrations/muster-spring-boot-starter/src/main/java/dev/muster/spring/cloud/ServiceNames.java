// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import dev.muster.client.Consistency;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceSummary;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The names of all services in a namespace. After the first use, the names are polled every few seconds and each change is reported,
 * so that gateways and monitoring tools look for new services. Thread-safe.
 */
final class ServiceNames implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceNames.class);
    /** The interval between two background reads. */
    static final Duration PAUSE = Duration.ofSeconds(5);
    /** How long a caller waits for the current names if earlier ones are known. */
    private static final long PATIENCE_SECONDS = 1;

    private final MusterClient client;
    private final String namespace;
    private final Duration pause;
    private final PreloadedLists preloaded;
    private final ChangeDetector<List<ServiceSummary>> changes;
    private final ScheduledExecutorService reader = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "muster-service-names");
        thread.setDaemon(true);
        return thread;
    });

    private @Nullable CompletableFuture<Void> reading;
    private volatile @Nullable List<ServiceSummary> known;
    /** Whether the last read failed or took too long. While this is true, callers get the last known names without waiting. */
    private volatile boolean isLate;

    /**
     * Creates the object without reading the names yet.
     *
     * @param withInstances whether to report changes of instances too, which is needed once the application's open lists no longer
     *     cover all services that it has read
     */
    ServiceNames(
            MusterClient client,
            String namespace,
            Duration pause,
            PreloadedLists preloaded,
            BooleanSupplier withInstances,
            Runnable onChange) {
        this.preloaded = preloaded;
        this.client = client;
        this.namespace = namespace;
        this.pause = pause;
        this.changes = new ChangeDetector<>(
                this::services,
                (a, b) -> withInstances.getAsBoolean() ? a.equals(b) : names(a).equals(names(b)),
                onChange);
    }

    /**
     * Returns the current names. While the registry does not answer, returns the last known names plus the services with an open
     * instance list. It does not throw then, because an exception would hide the services of other registries, and make Spring Cloud
     * report the application as {@code DOWN}.
     */
    List<String> get() {
        CompletableFuture<Void> current = read();
        preloaded.await();
        while (!current.isDone() && !isLate && isReachable() && (known != null || !preloaded.areFromDisk())) {
            try {
                current.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException unanswered) {
                // If no earlier names are known, keep waiting: the request timeout ends the read.
                if (known != null) {
                    isLate = true;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                break;
            }
        }
        changes.beforeRead();
        boolean areCurrent = current.isDone() && !isLate;
        List<String> names = names(services());
        // Add the services of the open lists: one may have reappeared between the last read of the names and the
        // outage.
        return areCurrent
                ? names
                : Stream.concat(names.stream(), preloaded.services().stream())
                        .distinct()
                        .sorted()
                        .toList();
    }

    private static List<String> names(List<ServiceSummary> services) {
        return services.stream().map(ServiceSummary::service).toList();
    }

    /** Returns the last known services. Each has the revision of its last change, so a comparison also detects changes of instances. */
    private List<ServiceSummary> services() {
        return Objects.requireNonNullElse(known, List.of());
    }

    private boolean isReachable() {
        return client.problem()
                .filter(problem -> problem.reason() == MusterException.Reason.UNAVAILABLE)
                .isEmpty();
    }

    /** Starts a read, or returns the one in progress. The first call also starts the background reads. */
    private synchronized CompletableFuture<Void> read() {
        if (reading == null) {
            var unused = reader.scheduleWithFixedDelay(
                    this::readInBackground, pause.toNanos(), pause.toNanos(), TimeUnit.NANOSECONDS);
        }
        if (reading == null || reading.isDone()) {
            reading = CompletableFuture.runAsync(this::fetch, reader);
        }
        return reading;
    }

    private void readInBackground() {
        try {
            var unused = read();
        } catch (OutOfMemoryError e) {
            // Do not rethrow, because that would cancel all further scheduled reads.
            isLate = true;
        }
    }

    private void fetch() {
        try {
            known = client.services(namespace, Consistency.LINEARIZABLE).toList();
            isLate = false;
            changes.afterWrite();
        } catch (RuntimeException e) {
            if (!isLate && known == null && !reader.isShutdown()) {
                LOG.warn(
                        "the discovery client lists only cached services of Muster until it can read them all: {}",
                        e.getMessage());
            }
            isLate = true;
        } catch (OutOfMemoryError e) {
            // Do not rethrow: the future could not be completed with this error, and no further read would begin.
            isLate = true;
        }
    }

    @Override
    public void close() {
        reader.shutdownNow();
    }
}
