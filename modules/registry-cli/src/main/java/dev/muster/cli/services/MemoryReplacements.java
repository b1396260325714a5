// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.reserved.IncidentType;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;

/** Finds replacements for lack of memory. The instance keeps its id and serves on, so its explanation does not show them. Stateless. */
final class MemoryReplacements {
    private static final Duration RECENT = Duration.ofDays(1);
    private static final String KIND =
            IncidentType.MEMORY_ERROR_WITH_RESTART_AFTER.name().toLowerCase(Locale.ROOT);

    private MemoryReplacements() {}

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
            return client.events()
                    .list(query)
                    .filter(event -> event.kind().equals(KIND))
                    .findFirst()
                    .flatMap(event -> event.key()
                            .map(key -> key.id() + " had a replacement for lack of memory at "
                                    + event.time().truncatedTo(ChronoUnit.SECONDS)
                                    + ", see 'muster keeper incidents' on its host: " + event.cause()));
        } catch (MusterException e) {
            return Optional.of("the incidents of keepers could not be read: " + e.detail());
        }
    }
}
