// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.leadership;

import java.time.Duration;
import java.util.Arrays;

/**
 * Why a leader steps down. The first six reasons are faults that the {@link LeadershipPolicy} weighs, in this order. The other reasons
 * are forced: they need no fitter successor, and wait for no backoff.
 *
 * <p>If a fault affects whichever node leads, as a wrong MTU on all links does, each node steps down more and more rarely, down
 * to once in 10 minutes. A leader whose commits stall leads again if no other node is elected within 3 s. Each election can
 * discard the large write that blocks the small ones.
 *
 * <p>A leader with an unreachable client port hands over 2.5 to 4 s after the first call that a follower forwards to it. While
 * messages of the leader arrive slowly, and for 11 s afterwards (longer across an election), the election timeouts are up to four
 * times as long. With only the leader's link saturated, a new leader served after 3.1 to 4.8 s in six runs of the network test
 * {@code thin-leader}.
 */
public enum StepDownReason {
    STALLED_COMMITS("stalled commits", Harm.STOPS_WRITES, Duration.ofSeconds(4)),
    UNREACHABLE_PORT("unreachable client port", Harm.STOPS_SERVICE, Duration.ofSeconds(4)),
    FAILED_SELF_CHECK("failed self-check", Harm.STOPS_SERVICE, Duration.ofSeconds(4)),
    LOW_DISK_SPACE("low disk space", Harm.STOPS_WRITES, Duration.ofSeconds(4)),
    CONGESTION("congestion", Harm.SLOWS, Duration.ofMinutes(10)),
    SLOW_DISK("slow disk", Harm.SLOWS, Duration.ofMinutes(1)),
    LOST_QUORUM("lost quorum", Harm.STOPS_SERVICE, Duration.ZERO),
    DAMAGED_LOG("damaged log", Harm.STOPS_WRITES, Duration.ZERO),
    SHUTDOWN("shutdown", Harm.NONE, Duration.ZERO),
    REMOVAL("removal", Harm.NONE, Duration.ZERO),
    OPERATOR("operator request", Harm.NONE, Duration.ZERO);

    private final String label;
    private final Harm harm;
    private final Duration firstBackoff;

    StepDownReason(String label, Harm harm, Duration firstBackoff) {
        this.label = label;
        this.harm = harm;
        this.firstBackoff = firstBackoff;
    }

    /** The name in events and in the status. Other nodes and programs compare it, so it never changes. */
    public String label() {
        return label;
    }

    Harm harm() {
        return harm;
    }

    /** Returns the harm of the fault with this label. An unknown label, from a later release, counts as the worst. */
    static Harm harmOf(String label) {
        return Arrays.stream(values())
                .filter(reason -> reason.label.equals(label))
                .map(StepDownReason::harm)
                .findAny()
                .orElse(Harm.STOPS_SERVICE);
    }

    Duration firstBackoff() {
        return firstBackoff;
    }

    /**
     * The upper limit of the backoff. It is longer for a fault that only slows the cluster than for one that causes an outage,
     * because in a cluster that still works each leader change is a disruption of its own.
     */
    Duration longestBackoff() {
        return harm == Harm.SLOWS ? Duration.ofHours(4) : Duration.ofMinutes(10);
    }

    /** Whether this fault prevents a transfer, which needs a successor that has received all entries. */
    boolean needsElection() {
        return this == STALLED_COMMITS || this == CONGESTION;
    }
}
