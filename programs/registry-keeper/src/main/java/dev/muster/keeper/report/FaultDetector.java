// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.report;

import dev.muster.config.system.UnitReport.Fault;
import dev.muster.host.control.UnitPhase;
import dev.muster.host.control.UnitStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides from successive states of one unit whether it has a fault. A unit that crashes soon after each start keeps its fault during
 * the short times in which it is ready. No I/O; not thread-safe.
 */
final class FaultDetector {
    /** This many restarts within {@link #CRASH_LOOP_WINDOW} are a crash loop, also if they do not use up the restart budget. */
    private static final int CRASH_LOOP_RESTARTS = 3;

    private static final Duration CRASH_LOOP_WINDOW = Duration.ofMinutes(5);

    /**
     * How long a process that has been ready may fail its probe before that is a fault. A starting process gets at
     * least this long, too.
     */
    private static final Duration MAX_UNREADY = Duration.ofMinutes(1);

    /** The minimum time for which a unit has to stay ready after a crash loop. */
    private static final Duration MIN_RECOVERY = Duration.ofSeconds(30);

    /** The times of the restarts within {@link #CRASH_LOOP_WINDOW}, in epoch milliseconds. */
    private final NavigableSet<Long> restarts = new TreeSet<>();

    private Fault fault = Fault.NONE;
    private Instant since = Instant.EPOCH;
    private @Nullable Instant readySince;
    private @Nullable Instant unreadySince;
    private Duration lastRun = Duration.ZERO;

    Fault fault() {
        return fault;
    }

    /** When the unit stopped working. Only for a unit with a fault. */
    Instant since() {
        return since;
    }

    /**
     * Takes the present state of the unit.
     *
     * @param budgetRestarts the times of the restarts that count against the budget, in epoch milliseconds
     * @param maxRestart the maximum time from a restart command until the next process is ready
     */
    void observe(UnitStatus status, List<Long> budgetRestarts, Duration maxRestart, Instant now) {
        if (addRestarts(budgetRestarts, now)) {
            // End the ready period here, because a whole restart can happen between two observations.
            endRun(now);
            if (restarts.size() >= CRASH_LOOP_RESTARTS && fault != Fault.GAVE_UP && !isPlanned(status)) {
                raise(Fault.CRASH_LOOP, Instant.ofEpochMilli(restarts.first()));
            }
        }
        if (!status.wanted().orElse(true)) {
            fault = Fault.NONE;
            readySince = null;
            unreadySince = null;
        } else if (status.phase().equals(UnitPhase.READY)) {
            observeReady(status, now);
        } else {
            observeUnready(status, maxRestart, now);
        }
    }

    /** Returns whether there is a new restart. */
    private boolean addRestarts(List<Long> budgetRestarts, Instant now) {
        long from = now.minus(CRASH_LOOP_WINDOW).toEpochMilli();
        // Drop restarts outside the window. Drop all if the budget was reset, by an operator's start or a deployment.
        restarts.removeIf(time -> time < from || budgetRestarts.isEmpty());
        return restarts.addAll(
                budgetRestarts.stream().filter(time -> time >= from).toList());
    }

    private void endRun(Instant now) {
        if (readySince != null) {
            Duration run = Duration.between(readySince, now);
            // The length of the last ready period determines how long a recovery takes. Ignore a long period, which
            // says nothing about the interval of a crash loop.
            lastRun = run.compareTo(CRASH_LOOP_WINDOW.dividedBy(2)) <= 0 ? run : Duration.ZERO;
            readySince = null;
        }
    }

    /**
     * Whether the unit is being deployed or its supervision is paused. Both have their own time limits, so they neither
     * raise a fault nor clear one.
     */
    private static boolean isPlanned(UnitStatus status) {
        return !status.deployment().orElse("").isEmpty()
                || status.pausedUntilMillis().orElse(0L) > 0;
    }

    private void observeReady(UnitStatus status, Instant now) {
        unreadySince = null;
        readySince = readySince == null ? now : readySince;
        boolean hasCrashed = fault != Fault.NOT_READY && status.restarts().orElse(0L) > 0;
        if (!hasCrashed || !now.isBefore(readySince.plus(max(MIN_RECOVERY, lastRun.multipliedBy(2))))) {
            fault = Fault.NONE;
        }
    }

    private void observeUnready(UnitStatus status, Duration maxRestart, Instant now) {
        endRun(now);
        boolean isPlanned = isPlanned(status);
        Instant begun = unreadySince == null || isPlanned ? now : unreadySince;
        unreadySince = begun;
        if (isPlanned) {
            return;
        }
        Duration limit = status.phase().equals(UnitPhase.UNREADY) ? MAX_UNREADY : max(MAX_UNREADY, maxRestart);
        if (status.phase().equals(UnitPhase.GAVE_UP)) {
            raise(Fault.GAVE_UP, begun);
        } else if (fault == Fault.NONE && !now.isBefore(begun.plus(limit))) {
            raise(Fault.NOT_READY, begun);
        }
    }

    private void raise(Fault next, Instant begun) {
        since = fault == Fault.NONE ? begun : since;
        fault = next;
    }

    private static Duration max(Duration one, Duration other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
