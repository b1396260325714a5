// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.rollout;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/**
 * Samples the listening ports of a process that is not ready, for a hint to the operator. The hint is given only if two
 * consecutive samples agree, because even a healthy program opens its ports shortly before its probe passes.
 * Thread-safe.
 */
public final class UnreadyPortSampler {
    private static final Duration INTERVAL = Duration.ofSeconds(3);

    private final InstantSource clock;

    private Instant sampled = Instant.EPOCH;
    private long pid;
    private String last = "";
    private String confirmed = "";

    public UnreadyPortSampler(InstantSource clock) {
        this.clock = clock;
    }

    /**
     * Returns a sentence that names the ports at which the process listens, or an empty text. Clients poll often, so
     * most calls return the cached result.
     */
    public synchronized String describe(ListeningPortCheck process) {
        Instant now = clock.instant();
        if (process.pid() != pid || Duration.between(sampled, now).abs().compareTo(INTERVAL) >= 0) {
            String finding = process.describeUnready();
            confirmed = process.pid() == pid && finding.equals(last) ? finding : "";
            sampled = now;
            pid = process.pid();
            last = finding;
        }
        return confirmed;
    }
}
