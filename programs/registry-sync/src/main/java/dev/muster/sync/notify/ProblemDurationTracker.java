// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.notify;

import dev.muster.client.HealthAdmin.Problem;
import dev.muster.client.HealthAdmin.Severity;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Measures for how long each problem has been listed with its severity. If a problem returns soon after it has
 * disappeared, its durations add up, so that an intermittent problem is announced too. The start time in the list of
 * problems is ignored, because it comes from the clocks of other hosts. Not thread-safe.
 */
final class ProblemDurationTracker {
    private record Key(String id, Severity severity) {}

    private record Seen(Instant first, Instant last, Duration total) {}

    private final Duration maxGap;
    private final Map<Key, Seen> seen = new HashMap<>();
    private Instant lastObservation = Instant.MIN;

    /**
     * Creates an empty tracker. The duration of a problem is reset once the problem has been absent for {@code maxGap}.
     */
    ProblemDurationTracker(Duration maxGap) {
        this.maxGap = maxGap;
    }

    void observe(List<Problem> problems, Instant now) {
        for (Problem problem : problems) {
            seen.merge(key(problem), new Seen(now, now, Duration.ZERO), (known, fresh) -> extend(known, now));
        }
        seen.values().removeIf(each -> !now.isBefore(each.last().plus(maxGap)));
        lastObservation = now;
    }

    /**
     * Adds the time since the last observation to a problem's duration, if the problem was present then too. At most
     * {@code maxGap} is added, so that a pause of this process counts only in part.
     */
    private Seen extend(Seen known, Instant now) {
        Duration step = known.last().equals(lastObservation) ? Duration.between(known.last(), now) : Duration.ZERO;
        return new Seen(known.first(), now, known.total().plus(step.compareTo(maxGap) > 0 ? maxGap : step));
    }

    Duration of(Problem problem) {
        return Optional.ofNullable(seen.get(key(problem))).map(Seen::total).orElse(Duration.ZERO);
    }

    Optional<Instant> firstSeen(Problem problem) {
        return Optional.ofNullable(seen.get(key(problem))).map(Seen::first);
    }

    private static Key key(Problem problem) {
        return new Key(problem.id(), problem.severity());
    }
}
