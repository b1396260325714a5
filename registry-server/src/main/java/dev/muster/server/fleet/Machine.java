// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import dev.muster.config.system.UnitReport;
import java.util.List;
import java.util.Set;

/**
 * A host that has a keeper, or has had one. Immutable.
 *
 * @param name the name of its keeper
 * @param sinceMillis when the keeper was lost, or else when it registered
 * @param aliases all its names and addresses, in canonical form
 * @param units what the keeper has last published
 */
record Machine(
        String name, Keeper keeper, long sinceMillis, Set<String> aliases, boolean inMaintenance, List<Unit> units) {
    /** The state of the keeper. */
    enum Keeper {
        PUBLISHES,
        /** Its registration, for example in an old backup, does not say that it publishes units. */
        OLDER,
        /** The registry refuses its reports. */
        REFUSED,
        /** The keeper is not registered, or its lease has expired and only the expiry budget keeps it listed. */
        LOST
    }

    /** A unit with its last report. */
    record Unit(String name, UnitReport report) {}

    /** Whether the reports about the units are up to date. */
    boolean isCurrent() {
        return keeper == Keeper.PUBLISHES;
    }
}
