// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.checker;

import dev.muster.client.Change;
import java.util.Optional;

/**
 * The action to take after a probe. Immutable.
 *
 * @param change what to write
 * @param probeBy when a waiting time ends, so that another probe may lead to a change
 */
record ProbeDecision(Optional<Change> change, long probeBy) {
    static final ProbeDecision NOTHING = of(Optional.empty());

    static ProbeDecision of(Optional<Change> change) {
        return new ProbeDecision(change, Long.MAX_VALUE);
    }

    static ProbeDecision waitUntil(long time) {
        return new ProbeDecision(Optional.empty(), time);
    }
}
