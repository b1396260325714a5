// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.checker;

import dev.muster.config.check.Check;
import dev.muster.config.check.CheckProblem;
import java.util.Optional;

/**
 * What the latest probes of one checker have shown. Immutable.
 *
 * @param failed one bit for each probe, the latest one lowest
 * @param problem of the latest probe; empty if it has passed
 * @param repeats how many probes in a row have had this outcome
 * @param since when the first of these has ended
 */
record Evidence(long failed, Optional<CheckProblem> problem, long repeats, long since) {
    static final Evidence NONE = new Evidence(0, Optional.empty(), 0, 0);

    Evidence with(Optional<CheckProblem> next, long now) {
        long bits = (failed << 1) | (next.isPresent() && !next.get().isNotRun() ? 1 : 0);
        return repeats > 0 && next.equals(problem)
                ? new Evidence(bits, next, repeats + 1, since)
                : new Evidence(bits, next, 1, now);
    }

    int failuresInARow() {
        return Long.numberOfTrailingZeros(~failed);
    }

    boolean reachesThreshold(Check check) {
        return Long.bitCount(failed & ((1L << check.window()) - 1)) >= check.failures();
    }
}
