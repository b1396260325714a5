// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.util.List;

/**
 * Why a lookup returns each instance of a service or omits it. Immutable.
 *
 * @param position the position of the state that was explained
 * @param instances the instances that are registered or occur in retained events, ordered by id. If the query names one
 *     instance, explanations of its older incarnations follow, the newest one first
 */
public record Explanations(Position position, List<Explanation> instances) {
    /** Copies the list. */
    public Explanations {
        instances = List.copyOf(instances);
    }
}
