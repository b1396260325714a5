// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.explain;

import dev.muster.config.Values;
import dev.muster.config.check.Check;
import dev.muster.config.check.InvalidCheckException;
import dev.muster.v1.Event;
import dev.muster.v1.Instance;
import dev.muster.v1.Status;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Recognizes a removal by the key {@code remove-after} of a check. A request to deregister has no reason, so the circumstances decide:
 * checkers write in a session, unlike commands and the console, and only after the instance has been down for that time. Stateless.
 */
final class RemoveAfter {
    private RemoveAfter() {}

    /** Takes the events of a deregistered incarnation, the newest one first. */
    static Optional<String> explain(List<Event> events) {
        Event removal = events.get(0);
        Instance instance = removal.getPast().getInstance();
        if (removal.getSession() == 0 || instance.getLease() != 0 || instance.getStatus() != Status.STATUS_DOWN) {
            return Optional.empty();
        }
        // Without such an event, the instance went down before the oldest one that is kept.
        long downSince = events.stream()
                .skip(1)
                .takeWhile(event -> event.getStatus() == Status.STATUS_DOWN)
                .mapToLong(Event::getTimeMillis)
                .min()
                .orElse(0);
        return limit(instance)
                .filter(limit -> removal.getTimeMillis() - downSince >= limit.toMillis())
                .map(limit -> "because it was down for the time in remove-after of its check, " + Values.text(limit));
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
