// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import dev.muster.core.Limits;
import dev.muster.core.maintenance.Scope;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.server.history.KeeperReport;
import dev.muster.status.EventAndErrorDetails;
import dev.muster.v1.Coverage;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.Instance;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;

/** The losses, transitions and incidents derived from the events of the last day, and how much of that day they cover. Not thread-safe. */
final class FleetHistory {
    static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    private static final int MAX_LOSSES = 50_000;
    private static final int TRANSITIONS_PER_LOSS = 2;
    private static final int LOSSES_PER_RECENT_INSTANCE = 5;

    /** Heap size required per retained loss, chosen so that a heap of 512 MiB keeps the full history. */
    private static final int HEAP_BYTES_PER_LOSS = (512 << 20) / MAX_LOSSES;

    /** Estimated heap bytes per loss, assuming that it shares neither its {@link InstancePlacement} nor its service name. */
    private static final int LOSS_BYTES = 564;

    private static final int TRANSITION_BYTES = 240;

    /** Estimated heap bytes per service: its name and its entry in the timeline. */
    private static final int SERVICE_BYTES = 280;

    private final int maxLosses;
    private final LossTracker losses;
    private final Timeline timeline;
    private final ReplacementMatcher replacements;
    private final IncidentCounts incidents = new IncidentCounts();
    private final Interner<ServiceName> services = Interners.newWeakInterner();

    private long sequence;
    private long eventMillis;
    private long nowMillis;

    /**
     * The newest gap in the history: its end time, its reason, and the sequence number of its last event if another node may have that
     * event.
     */
    private long gapMillis;

    private String gapReason = "";
    private long gapSequence;

    /** The time at which a maintenance last ended, whatever its scope. */
    private long maintenanceEndMillis;

    /** Returns an empty history whose bounds suit this heap. */
    static FleetHistory forHeap(long heapBytes) {
        int losses = (int) Math.min(MAX_LOSSES, heapBytes / HEAP_BYTES_PER_LOSS);
        return new FleetHistory(losses, TRANSITIONS_PER_LOSS * losses);
    }

    FleetHistory(int maxLosses, int maxTransitions) {
        this.maxLosses = maxLosses;
        this.losses = new LossTracker(maxLosses);
        this.timeline = new Timeline(maxTransitions);
        this.replacements = new ReplacementMatcher(1 + maxLosses / LOSSES_PER_RECENT_INSTANCE, losses);
    }

    /** Adds the next event that the node has. */
    void add(Event event, long wallMillis) {
        eventMillis = Math.max(eventMillis, timeOf(event, wallMillis));
        if (event.getSequence() != sequence + 1) {
            // Forget all earlier losses, because the missing events may have ended any of them.
            losses.forgetUntil(eventMillis);
            gap("this node does not have the earlier events", event.getSequence() - 1);
        }
        sequence = event.getSequence();
        incidents.add(event, eventMillis);
        if (event.getType() == EventType.EVENT_TYPE_RESTORED) {
            gap("the registry was restored from a backup", 0);
        } else if (event.getType() == EventType.EVENT_TYPE_MAINTENANCE_ENDED) {
            endMaintenance(Scope.of(event.getMaintenance().getScope()));
        } else if (event.hasKey()) {
            InstanceName name = InstanceName.of(event.getKey());
            if (!DecodedInstanceCache.isLock(name) && !KeeperHostIndex.isReports(name.service())) {
                addAbout(new InstanceName(services.intern(name.service()), name.id()), event);
            }
        }
    }

    /**
     * Returns the time of an event by the wall clock of the leader if that time is plausible, and otherwise by the registry
     * clock. The registry clock is not preferred because it lags after all nodes were off, and then catches up by an hour with
     * each change. Losses at startup would thus seem days old at once.
     */
    private static long timeOf(Event event, long wallMillis) {
        long leaderMillis = EventAndErrorDetails.leaderTimeMillis(event).orElse(Long.MAX_VALUE);
        return leaderMillis <= wallMillis + Limits.MAX_CLOCK_STEP_MILLIS ? leaderMillis : event.getTimeMillis();
    }

    private void gap(String reason, long lastMissing) {
        gapMillis = eventMillis;
        gapReason = reason;
        gapSequence = lastMissing;
        timeline.forgetUntil(eventMillis);
    }

    private void endMaintenance(Scope scope) {
        maintenanceEndMillis = eventMillis;
        losses.endMaintenance(scope).forEach(loss -> addChangeOf(loss, true));
    }

    private void addChangeOf(Loss loss, boolean counts) {
        timeline.add(new Transition(
                loss.name(),
                eventMillis,
                Transition.ABSENT,
                Transition.ABSENT,
                loss.profile(),
                !counts,
                counts,
                false));
    }

    private void addAbout(InstanceName name, Event event) {
        Instance past = event.getPast().getInstance();
        Supplier<InstancePlacement> last =
                () -> event.hasPast() ? InstancePlacement.of(past) : timeline.lastProfile(name);
        boolean wasLost = losses.counts(name);
        boolean isPlanned = isPlanned(name, event);
        boolean wasMissed = losses.open(name).isPresent();
        losses.add(name, event, eventMillis, last, isPlanned);
        if (event.hasPast()) {
            replacements.add(name, event, eventMillis, wasMissed).ifPresent(loss -> {
                losses.replace(loss);
                if (loss.counts() && !loss.name().equals(name)) {
                    addChangeOf(loss, false);
                }
            });
        }
        boolean isLost = losses.counts(name);
        boolean looksTheSame = past.getStatus() == event.getStatus() && EventAndErrorDetails.isUpdateInPlace(event);
        if ((event.hasPast() && !looksTheSame) || wasLost != isLost) {
            timeline.add(new Transition(
                    name, eventMillis, past.getStatus(), event.getStatus(), last.get(), wasLost, isLost, isPlanned));
        }
    }

    /**
     * Whether the instance was in maintenance when the event happened. A keeper's report does not contain that information, so it
     * is taken from the preceding removal of the instance. If any maintenance has ended since that removal, the result is false,
     * because it may have been the maintenance of this instance.
     */
    private boolean isPlanned(InstanceName name, Event event) {
        if (KeeperReport.of(event) != null) {
            Transition last = timeline.last(name);
            return last != null
                    && last.isPlanned()
                    && last.after() == Transition.ABSENT
                    && last.timeMillis() > maintenanceEndMillis;
        }
        return event.getType() == EventType.EVENT_TYPE_INSTANCE_EXPIRED
                ? event.hasMaintenance()
                : event.getPast().getInstance().getOverrides().getMaintenance();
    }

    /** Advances the current time and drops what is more than a day old. A wrong clock on this node shifts the time by at most an hour. */
    void advance(long registryMillis, long wallMillis) {
        long known = Math.max(registryMillis, eventMillis);
        nowMillis = Math.max(known, Math.min(wallMillis, known + Limits.MAX_CLOCK_STEP_MILLIS));
        losses.forgetUntil(nowMillis - DAY_MILLIS);
        timeline.forgetUntil(nowMillis - DAY_MILLIS);
    }

    Coverage coverage() {
        Coverage.Builder coverage = Coverage.newBuilder().setNowMillis(nowMillis);
        long from = Math.max(gapMillis, losses.droppedUntil());
        if (from <= nowMillis - DAY_MILLIS) {
            return coverage.setComplete(true)
                    .setFromMillis(nowMillis - DAY_MILLIS)
                    .build();
        }
        String limit = from == gapMillis
                ? gapReason
                : "a node lists only the newest " + maxLosses + " losses, or fewer large ones";
        return coverage.setFromMillis(from).setLimit(limit).build();
    }

    long heapBytes() {
        return (long) LOSS_BYTES * losses.weight()
                + (long) TRANSITION_BYTES * timeline.weight()
                + (long) SERVICE_BYTES * timeline.services()
                + replacements.heapBytes();
    }

    /** The sequence number of the last event; 0 if there is none. */
    long sequence() {
        return sequence;
    }

    /**
     * The sequence number of the last event of the newest gap, if that gap is within the last day and another node may have the
     * event; otherwise 0.
     */
    long missingSequence() {
        return gapMillis > nowMillis - DAY_MILLIS ? gapSequence : 0;
    }

    long nowMillis() {
        return nowMillis;
    }

    Map<String, Integer> recentIncidents() {
        return incidents.withinAnHourOf(nowMillis);
    }

    LossTracker losses() {
        return losses;
    }

    Timeline timeline() {
        return timeline;
    }
}
