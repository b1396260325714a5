// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.RegistryEvent;
import dev.muster.reserved.IncidentType;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Iterator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the memory errors that keepers have reported. The instance keeps its id and may serve on, so its explanation
 * does not show them. Stateless.
 */
final class MemoryIncidents {
    private static final Duration RECENT = Duration.ofDays(1);
    private static final int MAX_EVENTS = 2_000;
    private static final Map<String, String> PREDICATES = Map.of(
            kind(IncidentType.MEMORY_ERROR_WITH_RESTART_BEFORE), "began a replacement for lack of memory",
            kind(IncidentType.MEMORY_ERROR_WITH_RESTART_AFTER), "had a replacement for lack of memory",
            kind(IncidentType.MEMORY_ERROR_WITHOUT_RESTART), "had a memory error and got no larger size");

    private MemoryIncidents() {}

    /** Describes the last one among the instances of a query, if it is recent. */
    static Optional<String> last(MusterClient client, LookupQuery instances, Instant now) {
        EventQuery query = EventQuery.all()
                .namespace(instances.namespace())
                .service(instances.service())
                .id(instances.id())
                .types(EventType.CLIENT)
                .from(now.minus(RECENT))
                .newestFirst(true)
                .consistency(instances.consistency());
        try {
            Iterator<RegistryEvent> events = client.events().list(query).iterator();
            for (int read = 0; events.hasNext(); read++) {
                RegistryEvent event = events.next();
                if (PREDICATES.containsKey(event.kind())) {
                    return describe(event);
                }
                if (read == MAX_EVENTS) {
                    return Optional.of("memory errors were searched only back to " + time(event)
                            + ", because the service has many events; see 'muster keeper incidents' on its hosts");
                }
            }
            return Optional.empty();
        } catch (MusterException e) {
            // The explanation is complete without incidents, and such a caller would get this message each time.
            return e.reason() == MusterException.Reason.PERMISSION_DENIED
                    ? Optional.empty()
                    : Optional.of("the incidents of keepers could not be read: " + e.detail());
        }
    }

    private static Optional<String> describe(RegistryEvent event) {
        return event.key()
                .map(key -> key.id() + " " + PREDICATES.get(event.kind()) + " at " + time(event)
                        + ", see 'muster keeper incidents' on its host: " + event.cause());
    }

    private static String kind(IncidentType type) {
        return type.name().toLowerCase(Locale.ROOT);
    }

    private static Instant time(RegistryEvent event) {
        return event.time().truncatedTo(ChronoUnit.SECONDS);
    }
}
