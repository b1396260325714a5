// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.explain;

import dev.muster.config.ValueParsers;
import dev.muster.config.check.Check;
import dev.muster.config.check.InvalidCheckException;
import dev.muster.v1.Event;
import dev.muster.v1.Instance;
import dev.muster.v1.Status;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Recognizes that a checker has removed an instance because of the {@code remove-after} key of its check. A deregistration request
 * carries no reason, so this is inferred: checkers write in a session, unlike commands and the console, and only after the instance has
 * been down for that time. Stateless.
 */
final class RemoveAfterDetector {
    private RemoveAfterDetector() {}

    /**
     * Returns the reason if {@code remove-after} caused the removal. {@code events} are those of a deregistered incarnation, newest
     * first.
     */
    static Optional<String> explain(List<Event> events) {
        Event removal = events.get(0);
        Instance instance = removal.getPast().getInstance();
        if (removal.getSession() == 0 || instance.getLease() != 0 || instance.getStatus() != Status.STATUS_DOWN) {
            return Optional.empty();
        }
        // If there is no DOWN event, the instance went down before the oldest retained event.
        long downSince = events.stream()
                .skip(1)
                .takeWhile(event -> event.getStatus() == Status.STATUS_DOWN)
                .mapToLong(Event::getTimeMillis)
                .min()
                .orElse(0);
        return limit(instance)
                .filter(limit -> removal.getTimeMillis() - downSince >= limit.toMillis())
                .map(limit ->
                        "because it was down for the time in remove-after of its check, " + ValueParsers.text(limit));
    }

    private static Optional<Duration> limit(Instance instance) {
        try {
            return Optional.ofNullable(instance.getMetadataMap().get(Check.METADATA_KEY))
                    .flatMap(json -> Check.parse(json).removeAfter());
        } catch (InvalidCheckException neverRun) {
            return Optional.empty();
        }
    }
}
