// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.lifecycle;

import dev.muster.reserved.IncidentType;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;

/**
 * Reports in incidents that a process runs and is not ready, and that it has recovered. No I/O; not thread-safe.
 *
 * <p>A process is reported after 2 s, and again if the result of its probe changes. After five reports, a flapping
 * process gets one a minute. Without the probe {@code alive}, a reminder follows after 30 s, because nothing restarts
 * the process.
 */
public final class UnreadinessReporter {
    /** Minimum unready time that is reported. An exit within this time gets its own incident. */
    private static final Duration BRIEF = Duration.ofSeconds(2);

    private static final Duration LONG = Duration.ofSeconds(30);

    /** Minimum interval between reports after a burst, so that a flapping process does not fill the journal. */
    private static final Duration MIN_INTERVAL = Duration.ofMinutes(1);

    /** The number of reports that may follow each other without an interval after a quiet period. */
    private static final int BURST = 5;

    private final Consumer<Action> actions;

    // The start times of the unready periods last reported by explain() and by reportStuck().
    private Instant explained = Instant.MIN;
    private Instant stuck = Instant.MIN;

    private String lastNote = "";
    private Instant quietUntil = Instant.MIN;

    public UnreadinessReporter(Consumer<Action> actions) {
        this.actions = actions;
    }

    /** Whether a process has been unready for a long time, and has no liveness probe that would get it restarted. */
    public static boolean isStuck(UnitProcess process, Instant now) {
        return isUnreadyFor(LONG, process, now) && process.manifest().alive().isEmpty();
    }

    public static String describeStuck(UnitProcess process) {
        return "process " + process.pid() + " has not been ready for " + RestartPolicy.format(LONG);
    }

    /**
     * Reports the failing probe in an incident, if a report is due. The registry has no other source for why the
     * instance is down.
     */
    public void explain(UnitProcess process, Instant now) {
        if (isUnreadyFor(BRIEF, process, now)
                && process.probeProblem().isPresent()
                && !(process.since().equals(explained) && process.probeNote().equals(lastNote))
                && !now.isBefore(quietUntil)) {
            Instant earliest = now.minus(MIN_INTERVAL.multipliedBy(BURST - 1L));
            quietUntil = (quietUntil.isAfter(earliest) ? quietUntil : earliest).plus(MIN_INTERVAL);
            report(process, "process " + process.pid() + " is not ready" + process.probeNote());
        }
    }

    public void reportStuck(UnitProcess process) {
        if (!process.since().equals(stuck)) {
            stuck = process.since();
            report(
                    process,
                    describeStuck(process) + process.probeNote()
                            + "; only a manifest with the probe alive restarts it; to do that now, use 'muster keeper restart'");
        }
    }

    /**
     * Reports that the process is ready again, if it was reported as unready. The rate limit of the unready reports
     * thus also limits these reports.
     */
    public void reportRecovery(UnitProcess process) {
        Long since = process.reported().unreadySince();
        if (since != null && process.phase() == Phase.READY) {
            process.reported(process.reported().recovered());
            actions.accept(new Action.RecordIncident(
                    IncidentType.PROCESS_READY_AGAIN,
                    Long.toString(process.start()),
                    "process " + process.pid() + " is ready again after "
                            + Duration.between(Instant.ofEpochMilli(since), process.since())
                                    .toSeconds() + " s"));
        }
    }

    private void report(UnitProcess process, String text) {
        process.reported(process.reported().unready(process.since()));
        explained = process.since();
        lastNote = process.probeNote();
        actions.accept(new Action.RecordIncident(IncidentType.PROCESS_UNREADY, Long.toString(process.start()), text));
    }

    private static boolean isUnreadyFor(Duration length, UnitProcess process, Instant now) {
        return process.phase() == Phase.UNREADY && !now.isBefore(process.since().plus(length));
    }
}
