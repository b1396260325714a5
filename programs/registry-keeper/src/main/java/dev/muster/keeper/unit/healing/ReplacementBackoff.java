// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.healing;

import dev.muster.keeper.memory.MemoryGrowth;
import dev.muster.keeper.unit.lifecycle.RestartPolicy;
import dev.muster.keeper.unit.lifecycle.UnitProcess;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Enforces a minimum interval between replacements that do not raise a memory size, because no budget limits their
 * number. The interval doubles each time that the same process is to be replaced again. Not thread-safe.
 *
 * <p>The interval starts at a minute and is capped at an hour. It also applies to the replacements for an exceeded
 * limit.
 */
final class ReplacementBackoff {
    static final Duration FIRST = Duration.ofMinutes(1);
    private static final Duration MAX = Duration.ofHours(1);

    private long lastStart;
    private Duration distance = FIRST;
    private Instant next = Instant.MIN;

    Optional<MemoryGrowth.Refused> refusal(Instant now) {
        return now.isBefore(next)
                ? Optional.of(new MemoryGrowth.Refused(
                        MemoryGrowth.Reason.TOO_SOON,
                        "the last replacement began less than " + RestartPolicy.format(distance)
                                + " ago, so the next one waits; raise the size, or repair the leak"))
                : Optional.empty();
    }

    void replacing(UnitProcess process, Instant now) {
        distance = process.start() == lastStart ? Collections.min(List.of(distance.multipliedBy(2), MAX)) : FIRST;
        lastStart = process.start();
        next = now.plus(distance);
    }
}
