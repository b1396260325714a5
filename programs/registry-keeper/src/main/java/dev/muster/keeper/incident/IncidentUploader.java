// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.incident;

import static com.google.common.collect.Comparators.min;

import dev.muster.client.Change;
import dev.muster.client.EventLog;
import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.InstanceKey;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.host.DaemonThreads;
import dev.muster.reserved.IncidentFields;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uploads the journal to the registry's event log, in order and each incident exactly once, whenever the registry is
 * reachable. Uses its own thread and never blocks callers.
 *
 * <p>Each event identifies its line of the journal. If the outcome of an upload is unknown, because a response was lost
 * or a keeper ended, the uploader searches the event log before it sends the line again.
 */
public final class IncidentUploader implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(IncidentUploader.class);
    private static final int MAX_TEXT_CHARS = 1024;
    private static final int MAX_SEARCHED_EVENTS = 5_000;
    private static final Duration MIN_BACKOFF = Duration.ofMillis(200);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(5);
    private static final InstanceKey MISSING_INSTANCE = InstanceKey.of("muster-keeper", "nobody");

    private final IncidentJournal journal;
    private final MusterClient client;
    private final Semaphore signal = new Semaphore(0);
    private final Thread thread;
    private volatile boolean closed;
    /**
     * Whether the event log may already contain the oldest line that is not marked as uploaded. Confined to the thread.
     */
    private boolean outcomeUnknown = true;

    /** Starts the upload. The caller owns the journal and the client. */
    public IncidentUploader(IncidentJournal journal, MusterClient client) {
        this.journal = journal;
        this.client = client;
        thread = DaemonThreads.named("muster-upload").newThread(this::run);
        thread.start();
    }

    /** Signals that the journal may contain new incidents. Returns immediately. */
    public void wake() {
        signal.release();
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }

    private void run() {
        Duration backoff = MIN_BACKOFF;
        try {
            while (!closed) {
                Optional<Incident> oldest = journal.oldestNotUploaded();
                if (oldest.isEmpty()) {
                    awaitSignal(null);
                } else if (upload(oldest.get())) {
                    backoff = MIN_BACKOFF;
                } else {
                    awaitSignal(backoff);
                    backoff = min(backoff.multipliedBy(2), MAX_BACKOFF);
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("the upload of incidents is stopped", e);
        } catch (IOException e) {
            LOG.error("cannot store the position of the upload; new incidents remain on this host", e);
        }
    }

    private boolean upload(Incident incident) throws IOException {
        try {
            if (outcomeUnknown && isInEventLog(incident)) {
                // Leave outcomeUnknown set, so that the next incident is searched for as well: the stored upload
                // position may be several incidents behind.
                journal.markUploaded(incident.number());
                return true;
            }
            outcomeUnknown = false;
        } catch (MusterException e) {
            LOG.debug("cannot search the event log for incident {} yet", incident.number(), e);
            return false;
        }
        try {
            append(incident);
            journal.markUploaded(incident.number());
            return true;
        } catch (MusterException e) {
            outcomeUnknown = e.fate() != MusterException.Fate.NOT_APPLIED;
            LOG.debug("cannot upload incident {} yet", incident.number(), e);
            return false;
        }
    }

    private void append(Incident incident) {
        String type = incident.type().toLowerCase(Locale.ROOT);
        String text = text(incident);
        try {
            client.events().append(type, text, key(incident));
        } catch (MusterException e) {
            if (e.reason() != MusterException.Reason.INVALID) {
                throw e;
            }
            // The registry rejected the instance key, so upload the incident without it.
            client.events().append(type, text, Optional.empty());
        }
    }

    /**
     * Searches the event log. The write before the search is a barrier: when it returns, the registry has decided all
     * earlier requests of this session.
     */
    private boolean isInEventLog(Incident incident) {
        try {
            client.write(Change.deregister(MISSING_INSTANCE));
        } catch (MusterException e) {
            if (e.reason() != MusterException.Reason.NOT_FOUND) {
                throw e;
            }
        }
        EventQuery query = EventQuery.all().types(EventType.CLIENT).newestFirst(true);
        EventLog log = client.events();
        return log.list(query)
                .limit(MAX_SEARCHED_EVENTS)
                .anyMatch(event -> event.cause().endsWith(marker(incident)));
    }

    private String text(Incident incident) {
        String marker =
                IncidentFields.format(Objects.requireNonNullElse(incident.fields(), Map.of())) + marker(incident);
        String text = printable(incident.unit() + ": " + incident.text());
        int maxChars = Math.max(0, MAX_TEXT_CHARS - marker.length());
        return (text.length() > maxChars ? text.substring(0, maxChars) : text) + marker;
    }

    /**
     * The incident's time on this host, its id and its position in this journal. No other event has the same marker.
     */
    private String marker(Incident incident) {
        return " [" + Instant.ofEpochMilli(incident.atMillis()) + " " + incident.id() + " " + journal.name() + "#"
                + incident.number() + "]";
    }

    private static Optional<InstanceKey> key(Incident incident) {
        String service = incident.service();
        String namespace = incident.namespace();
        String id = incident.instance();
        return service == null || id == null
                ? Optional.empty()
                : Optional.of(InstanceKey.of(namespace == null ? "" : namespace, service, id));
    }

    private static String printable(String text) {
        return text.replaceAll("[^\\x20-\\x7e]", "?");
    }

    /** Waits for a signal, or until the timeout if there is one. */
    private void awaitSignal(@Nullable Duration timeout) throws InterruptedException {
        if (timeout == null) {
            signal.acquire();
        } else {
            var _ = signal.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS);
        }
        signal.drainPermits();
    }
}
