// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.check;

import dev.muster.config.check.CheckResult;
import dev.muster.v1.Instance;
import dev.muster.v1.Status;

/** The state of the health check of an instance. */
public enum CheckState {
    /** A checker runs it, and has reported no problem. */
    PASSING,
    /** The instance waits for a result. */
    PENDING,
    /** The target is unhealthy or does not respond. */
    FAILING,
    /** One checker reaches the target, and another one does not. */
    DISPUTED,
    /** Its checker does not run it, because it is invalid or its address is not allowed. */
    REJECTED,
    /** No checker is responsible for it. */
    UNATTENDED,
    /** The instance is in maintenance, so the result does not matter yet. */
    MAINTENANCE;

    /** Returns the state of the instance's check, assuming that a checker is responsible for it. Never returns {@link #UNATTENDED}. */
    public static CheckState of(Instance instance) {
        if (instance.getOverrides().getMaintenance()) {
            return MAINTENANCE;
        }
        boolean waits = instance.getStatus() == Status.STATUS_STARTING || instance.getStatus() == Status.STATUS_DOWN;
        return CheckResult.in(instance.getMetadataMap()).map(CheckState::of).orElse(waits ? PENDING : PASSING);
    }

    private static CheckState of(CheckResult result) {
        if (result.problem().isNotRun()) {
            return REJECTED;
        }
        return result.reachedBy().isEmpty() ? FAILING : DISPUTED;
    }
}
