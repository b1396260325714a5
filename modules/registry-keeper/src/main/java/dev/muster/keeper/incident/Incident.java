// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.incident;

import org.jspecify.annotations.Nullable;

/**
 * One incident of a unit. Immutable. Stored as JSON.
 *
 * @param number the sequence number in this keeper's journal: 1, 2, 3, ...
 * @param id groups related incidents: the unit and the number of its start
 * @param atMillis the time in epoch milliseconds, by this host's clock
 * @param type the type in capital letters
 * @param unit the unit
 * @param namespace the namespace of the unit's instance; null if the unit is not registered
 * @param service the service of that instance
 * @param instance the id of that instance
 * @param text a description for operators
 */
public record Incident(
        long number,
        String id,
        long atMillis,
        String type,
        String unit,
        @Nullable String namespace,
        @Nullable String service,
        @Nullable String instance,
        String text) {
    Incident withNumber(long next) {
        return new Incident(next, id, atMillis, type, unit, namespace, service, instance, text);
    }
}
