// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import dev.muster.core.maintenance.Scope;
import dev.muster.core.name.InstanceName;
import dev.muster.v1.ExplanationReason;
import org.jspecify.annotations.Nullable;

/**
 * An instance that has ended without a request. Immutable.
 *
 * @param lease the lease that has expired; 0 if only a keeper has reported the end
 * @param acknowledgedBy null while the loss counts
 * @param inMaintenance whether it does not count because of maintenance that has not ended
 */
record Loss(
        InstanceName name,
        long timeMillis,
        long lease,
        ExplanationReason reason,
        String cause,
        Profile profile,
        @Nullable String acknowledgedBy,
        boolean inMaintenance) {
    /** Released clients know no other way in which a loss stops counting than that somebody has acknowledged it. */
    private static final String MAINTENANCE = "maintenance";

    /** Expiries share their causes. The report of a keeper has its own. */
    int weight() {
        boolean hasExpired = reason == ExplanationReason.EXPLANATION_REASON_LOST
                || reason == ExplanationReason.EXPLANATION_REASON_EXPIRED;
        return profile.weightWith(name.id().length() + (hasExpired ? 0 : cause.length()));
    }

    boolean counts() {
        return acknowledgedBy == null;
    }

    Loss acknowledged(String actor) {
        return counts() ? new Loss(name, timeMillis, lease, reason, cause, profile, actor, false) : this;
    }

    /** Returns a loss that does not count if {@code isPlanned}. */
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

    Loss with(Profile last) {
        return new Loss(name, timeMillis, lease, reason, cause, last, acknowledgedBy, inMaintenance);
    }
}
