// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.client.InstanceStatus;
import dev.muster.keeper.unit.lifecycle.Phase;
import dev.muster.keeper.unit.lifecycle.UnitRecord;
import dev.muster.keeper.unit.probing.PeriodicProbe;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * State machine of an external unit, whose program the keeper probes but does not start. Decides its phase and its
 * instance status. It has no restart budget, so it is never given up. The caller supplies the time. Not thread-safe.
 */
final class ExternalState {
    private final Duration startTime;
    private final Duration drainTime;

    private boolean wanted;
    private Phase phase;
    private Instant since;
    private long starts;

    /**
     * False while READY is only the stored phase, which may be days old and which this keeper has not confirmed by a
     * probe.
     */
    private boolean confirmed;

    /** Continues from the stored state. */
    ExternalState(UnitRecord stored, Duration startTime, Duration drainTime, Instant now) {
        this.startTime = startTime;
        this.drainTime = drainTime;
        this.wanted = stored.wanted();
        this.starts = stored.starts();
        this.since = now;
        this.phase = switch (stored.phase()) {
            case DOWN, STARTING, READY, UNREADY, DRAINING -> stored.phase();
            case STOPPING, HUNG -> Phase.DOWN;
        };
        this.confirmed = phase != Phase.READY;
    }

    /** Handles the passing of time. {@code mayStart} says whether the units that this one depends on are ready. */
    void tick(boolean mayStart, Instant now) {
        if (phase == Phase.DOWN && wanted && mayStart) {
            starts++;
            enter(Phase.STARTING, now);
        } else if (phase == Phase.STARTING && !now.isBefore(since.plus(startTime))) {
            enter(Phase.UNREADY, now);
        } else if (phase == Phase.DRAINING && !now.isBefore(since.plus(drainTime))) {
            enter(Phase.DOWN, now);
        }
    }

    void probed(PeriodicProbe.Result result, Instant now) {
        boolean recovered = phase == Phase.UNREADY && !result.thresholdReached();
        if (result.success() && (phase() == Phase.STARTING || recovered)) {
            enter(Phase.READY, now);
        } else if (phase == Phase.READY && result.thresholdReached()) {
            enter(Phase.UNREADY, now);
        }
    }

    void start() {
        wanted = true;
    }

    void stop(Instant now) {
        wanted = false;
        drain(now);
    }

    void drain(Instant now) {
        if (isProbed()) {
            enter(Phase.DRAINING, now);
        }
    }

    boolean isProbed() {
        return phase != Phase.DOWN && phase != Phase.DRAINING;
    }

    /** The phase shown to operators and dependent units. An unconfirmed READY is shown as STARTING. */
    Phase phase() {
        return confirmed ? phase : Phase.STARTING;
    }

    /** The phase to persist for the next keeper process. */
    Phase storedPhase() {
        return phase;
    }

    /**
     * The instance status to register; empty for none. It is also empty until a probe has confirmed a stored READY.
     * Meanwhile, the registration of the previous keeper process stays until its lease expires.
     */
    Optional<InstanceStatus> status() {
        return switch (phase) {
            case STARTING -> Optional.of(InstanceStatus.STARTING);
            case READY -> confirmed ? Optional.of(InstanceStatus.UP) : Optional.empty();
            case UNREADY -> Optional.of(InstanceStatus.DOWN);
            case DRAINING -> Optional.of(InstanceStatus.DRAINING);
            case DOWN, STOPPING, HUNG -> Optional.empty();
        };
    }

    boolean isWanted() {
        return wanted;
    }

    /** The number of times that the unit has gone from DOWN to STARTING, and so has begun a new registration. */
    long starts() {
        return starts;
    }

    Instant since() {
        return since;
    }

    private void enter(Phase next, Instant now) {
        phase = next;
        since = now;
        confirmed = true;
    }
}
