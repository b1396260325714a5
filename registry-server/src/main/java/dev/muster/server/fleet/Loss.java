// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import dev.muster.core.event.Outage;
import dev.muster.core.maintenance.Scope;
import dev.muster.core.name.InstanceName;
import dev.muster.server.history.KeeperReport;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.ExplanationReason;
import org.jspecify.annotations.Nullable;

/**
 * A lost instance: one that has ended without being deregistered on purpose, for example by expiry or a crash. A loss "counts",
 * that is, it is shown as lost, until it is acknowledged, replaced by a new instance or excused by maintenance. Immutable.
 *
 * @param lease the lease that has expired; 0 if a checker has removed the instance, or only a keeper has reported its end
 * @param acknowledgedBy who has acknowledged the loss; null while the loss counts
 * @param inMaintenance whether the loss does not count because of maintenance that has not ended
 */
record Loss(
        InstanceName name,
        long timeMillis,
        long lease,
        ExplanationReason reason,
        String cause,
        InstancePlacement profile,
        @Nullable String acknowledgedBy,
        boolean inMaintenance) {
    /**
     * Values of {@code acknowledgedBy} for a loss that is excused by maintenance or replaced. Such a loss is presented as
     * acknowledged.
     */
    private static final String MAINTENANCE = "maintenance";

    private static final String REPLACEMENT = "replacement";

    private static final String CHECK_FAILED = "its check failed for the time in remove-after";

    private static final String DEPARTED = "it deregistered during unconfirmed maintenance, and has not returned";

    /** Creates the loss for an expiry, for a removal by a checker, or for a deregistration that caused an outage. */
    static Loss removed(InstanceName name, Event event, long time, String cause, InstancePlacement profile) {
        if (event.getCheckFailed()) {
            return new Loss(
                    name, time, 0, ExplanationReason.EXPLANATION_REASON_DOWN, CHECK_FAILED, profile, null, false);
        }
        if (event.getType() == EventType.EVENT_TYPE_INSTANCE_DEREGISTERED) {
            return new Loss(
                    name, time, 0, ExplanationReason.EXPLANATION_REASON_DEREGISTERED, DEPARTED, profile, null, false);
        }
        ExplanationReason reason = event.getSession() == event.getLease()
                ? ExplanationReason.EXPLANATION_REASON_LOST
                : ExplanationReason.EXPLANATION_REASON_EXPIRED;
        return new Loss(name, time, event.getLease(), reason, cause, profile, null, false);
    }

    static Loss of(Outage outage) {
        Event event = outage.toEvent();
        InstancePlacement profile = InstancePlacement.of(event.getPast().getInstance());
        KeeperReport report = KeeperReport.of(event);
        return report == null
                ? removed(outage.instance(), event, outage.timeMillis(), event.getCause(), profile)
                : new Loss(
                        outage.instance(),
                        outage.timeMillis(),
                        0,
                        report.reason(),
                        KeeperReport.cause(event),
                        profile,
                        null,
                        false);
    }

    /**
     * Whether the loss comes from a keeper's report that the process has ended. No other instance can replace such a loss,
     * because the keeper restarts the process under the same id.
     */
    boolean isReported() {
        return reason != ExplanationReason.EXPLANATION_REASON_LOST
                && reason != ExplanationReason.EXPLANATION_REASON_EXPIRED
                && reason != ExplanationReason.EXPLANATION_REASON_DEREGISTERED
                && reason != ExplanationReason.EXPLANATION_REASON_DOWN;
    }

    /** Whether it is neither acknowledged nor replaced. */
    boolean isOpen() {
        return counts() || inMaintenance;
    }

    Loss replaced() {
        return new Loss(name, timeMillis, lease, reason, cause, profile, REPLACEMENT, false);
    }

    /**
     * How many entries this loss counts as towards the size limit of the history. The length of the cause is included only for a
     * keeper's report, because the losses from expiries share their cause strings.
     */
    int weight() {
        return profile.weightWith(name.id().length() + (isReported() ? cause.length() : 0));
    }

    boolean counts() {
        return acknowledgedBy == null;
    }

    Loss acknowledged(String actor) {
        return counts() ? new Loss(name, timeMillis, lease, reason, cause, profile, actor, false) : this;
    }

    /** Returns this loss as excused by maintenance if {@code isPlanned}, so that it does not count. */
    Loss excusedIf(boolean isPlanned) {
        return isPlanned && counts()
                ? new Loss(name, timeMillis, lease, reason, cause, profile, MAINTENANCE, true)
                : this;
    }

    Loss unexcused() {
        return new Loss(name, timeMillis, lease, reason, cause, profile, null, false);
    }

    boolean isIn(Scope scope) {
        return scope.isHost()
                ? profile.hosts().contains(scope.host())
                : scope.service().equals(name.service())
                        && (scope.id().isEmpty() || scope.id().equals(name.id()));
    }

    Loss with(InstancePlacement last) {
        return new Loss(name, timeMillis, lease, reason, cause, last, acknowledgedBy, inMaintenance);
    }
}
