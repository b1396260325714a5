// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import dev.muster.server.check.CheckState;

/** The states by which metrics count registered and lost instances. Each instance is in exactly one state. */
public enum InstanceState {
    /** Up, with a weight above 0, and not held (kept listed by the expiry budget although its lease has expired). */
    SERVING,
    ZERO_WEIGHT,
    STARTING,
    DRAINING,
    /** Down for another reason than a check that fails. */
    DOWN,
    /** Down, because its check fails. */
    FAILING,
    HELD,
    LOST,
    MAINTENANCE;

    static InstanceState of(VisibleFleet view, DecodedInstanceCache.Item item) {
        if (item.instance().inMaintenance()) {
            return MAINTENANCE;
        }
        if (view.heldSince(item) != 0) {
            return HELD;
        }
        return switch (item.instance().status()) {
            case STATUS_UP -> item.getsCalls() ? SERVING : ZERO_WEIGHT;
            case STATUS_STARTING -> STARTING;
            case STATUS_DRAINING -> DRAINING;
            case STATUS_DOWN, STATUS_UNSPECIFIED, UNRECOGNIZED -> item.check() == CheckState.FAILING ? FAILING : DOWN;
        };
    }
}
