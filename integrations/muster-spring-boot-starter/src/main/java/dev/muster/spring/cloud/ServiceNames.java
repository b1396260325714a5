// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import dev.muster.client.Consistency;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceSummary;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;

/**
 * The names of all services in a namespace. From the first use, they are compared every few seconds and a change is published:
 * gateways and monitoring tools look for new services then. Thread-safe.
 */
final class ServiceNames implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceNames.class);
    private static final long PAUSE_SECONDS = 5;
    /** How long a caller waits for the current names if earlier ones are known. */
    private static final long PATIENCE_SECONDS = 1;

    private final MusterClient client;
    private final String namespace;
    private final ApplicationEventPublisher publisher;
    /** One thread reads. The other one publishes changes, and listeners may read the names. */
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(2, task -> {
        Thread thread = new Thread(task, "muster-service-names");
        thread.setDaemon(true);
        return thread;
    });

    private @Nullable CompletableFuture<Void> reading;
    private volatile @Nullable List<String> known;
    /** Whether the last read failed or took too long. Callers do not wait until one succeeds. */
    private volatile boolean isLate;
    /** Confined to the thread that publishes. */
    private List<String> published = List.of();

    ServiceNames(MusterClient client, String namespace, ApplicationEventPublisher publisher) {
        this.client = client;
        this.namespace = namespace;
        this.publisher = publisher;
    }

    /**
     * Returns the current names. While the registry does not answer, returns the last known ones, or none before its first answer.
     * An exception would hide the services of other registries, and make Spring Cloud report the application as {@code DOWN}.
     */
    List<String> get() {
        CompletableFuture<Void> current = read();
        while (!current.isDone() && !isLate && isReachable()) {
            try {
                current.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException unanswered) {
                // Without earlier names, the request timeout ends the wait.
                if (known != null) {
                    isLate = true;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                break;
            }
        }
        return Objects.requireNonNullElse(known, List.of());
    }

    private boolean isReachable() {
        return client.problem()
                .filter(problem -> problem.reason() == MusterException.Reason.UNAVAILABLE)
                .isEmpty();
    }

    /** Callers share a read that is in progress. */
    private synchronized CompletableFuture<Void> read() {
        if (reading == null) {
            var unused = threads.scheduleWithFixedDelay(this::publish, PAUSE_SECONDS, PAUSE_SECONDS, TimeUnit.SECONDS);
        }
        if (reading == null || reading.isDone()) {
            reading = CompletableFuture.runAsync(this::fetch, threads);
        }
        return reading;
    }

    private void fetch() {
        try {
            known = client.services(namespace, Consistency.LINEARIZABLE)
                    .map(ServiceSummary::service)
                    .toList();
            isLate = false;
        } catch (RuntimeException e) {
            if (!isLate && known == null && !threads.isShutdown()) {
                LOG.warn("the discovery client lists no services of Muster until it can read them: {}", e.getMessage());
            }
            isLate = true;
        }
    }

    private void publish() {
        try {
            read().join();
            List<String> names = known;
            if (names != null && !names.equals(published)) {
                published = names;
                publisher.publishEvent(new HeartbeatEvent(this, names));
            }
        } catch (RuntimeException e) {
            LOG.debug("the services are compared again in {} s", PAUSE_SECONDS, e);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
