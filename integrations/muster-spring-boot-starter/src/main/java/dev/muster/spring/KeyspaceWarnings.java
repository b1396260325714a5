// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import dev.muster.client.KeyspaceDetails;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Reads the state of the application's keyspaces in the background, so that no health call waits. Thread-safe.
 *
 * <p>It reads them every 15 s.
 */
final class KeyspaceWarnings implements AutoCloseable {
    private final MusterClient client;
    private final IdReport ids;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread created = new Thread(task, "muster-keyspaces");
        created.setDaemon(true);
        return created;
    });
    private volatile List<String> current = List.of();

    KeyspaceWarnings(MusterClient client, IdReport ids, Duration pause) {
        this.client = client;
        this.ids = ids;
        var unused = thread.scheduleWithFixedDelay(this::refresh, 0, pause.toMillis(), TimeUnit.MILLISECONDS);
    }

    List<String> current() {
        return Stream.concat(ids.problems().stream(), current.stream()).toList();
    }

    synchronized void refresh() {
        current = client.keyspacesInUse().stream()
                .flatMap(name -> warning(name).stream())
                .toList();
    }

    private Optional<String> warning(String name) {
        try {
            KeyspaceDetails details = client.keyspaces().details(name);
            ids.check(details);
            return details.warning();
        } catch (MusterException e) {
            return Optional.of("keyspace " + name + " cannot be read: " + e.getMessage());
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
