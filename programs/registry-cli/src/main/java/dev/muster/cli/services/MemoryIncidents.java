// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.RegistryEvent;
import dev.muster.reserved.IncidentCause;
import dev.muster.reserved.IncidentType;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds the memory errors that keepers have reported in the event log. The registry's explanation of an instance does not show them,
 * because the instance keeps its id and may continue to serve. Stateless.
 */
final class MemoryIncidents {
    private static final Duration RECENT = Duration.ofDays(1);
    private static final int MAX_EVENTS = 2_000;
    private static final Pattern PLAIN_ID = Pattern.compile("[\\w.@-]+");
    private static final Map<String, String> PREDICATES = Map.of(
            IncidentType.MEMORY_ERROR_WITH_RESTART_BEFORE.eventKind(), "began a replacement for lack of memory",
            IncidentType.MEMORY_ERROR_WITH_RESTART_AFTER.eventKind(), "had a replacement for lack of memory",
            IncidentType.MEMORY_ERROR_WITHOUT_RESTART.eventKind(), "had a memory error and got no larger size");
    private static final Set<String> RESTART_OUTCOMES = Set.of(
            IncidentType.START_MICROSERVICES_STOPPED_OUTSIDE_MUSTER_AFTER.eventKind(),
            IncidentType.START_TECHNICAL_PROCESSES_STOPPED_OUTSIDE_MUSTER_AFTER.eventKind());

    private MemoryIncidents() {}

    /** Describes the latest memory error of the instances that match the query, if it is recent. */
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
            Set<String> renewed = new HashSet<>();
            for (int read = 0; events.hasNext(); read++) {
                RegistryEvent event = events.next();
                Optional<String> instance = event.key().map(key -> key.id());
                if (PREDICATES.containsKey(event.kind())) {
                    return instance.map(id -> describe(event, id, renewed.contains(id)));
                }
                if (showsNewProcess(event)) {
                    instance.ifPresent(renewed::add);
                }
                if (read == MAX_EVENTS) {
                    return Optional.of("memory errors were searched only back to " + time(event)
                            + ", because the service has many events; see 'muster keeper incidents' on its hosts");
                }
            }
            return Optional.empty();
        } catch (MusterException e) {
            // Ignores a denial: the explanation is complete without incidents, and such a caller would get the message
            // each time.
            return e.reason() == MusterException.Reason.PERMISSION_DENIED
                    ? Optional.empty()
                    : Optional.of("the incidents of keepers could not be read: " + e.detail());
        }
    }

    private static boolean showsNewProcess(RegistryEvent event) {
        return event.kind().equals(IncidentType.DEPLOYMENT_SUCCEEDED.eventKind())
                || (RESTART_OUTCOMES.contains(event.kind()) && event.cause().contains("OK: pid "));
    }

    /** Describes a memory incident in one line. Quotes only the first clause of its text, which has the outcome. */
    private static String describe(RegistryEvent event, String instance, boolean hasNewProcess) {
        IncidentCause cause = IncidentCause.parse(event.cause());
        // Includes the id only if it is shell-safe: any client can append such an event, and a reader may paste the
        // command.
        String command = cause.incident()
                .filter(PLAIN_ID.asMatchPredicate())
                .map(id -> "incident " + id)
                .orElse("incidents");
        return instance + " " + PREDICATES.get(event.kind()) + " at " + time(event)
                + (hasNewProcess
                        ? ", and has had a new process since"
                        : ": " + cause.text().split(";", 2)[0])
                + "; see 'muster keeper " + command + "' on its host";
    }

    private static Instant time(RegistryEvent event) {
        return event.time().truncatedTo(ChronoUnit.SECONDS);
    }
}
