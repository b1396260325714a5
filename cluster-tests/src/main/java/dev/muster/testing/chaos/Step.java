// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.chaos;

import java.time.Duration;
import java.util.Optional;

/**
 * One fault of a chaos run, and what happens at the same time. Immutable.
 *
 * @param length the minimum time for which the fault lasts
 * @param isIdle whether the clients pause before the fault, so that it meets followers that have the whole log
 */
record Step(Nemesis fault, Optional<OperatorAction> action, Duration length, boolean isIdle) {
    private static final int SMALL_CLUSTER = 3;

    boolean has(OperatorAction expected) {
        return action.equals(Optional.of(expected));
    }

    /** Returns whether a connected majority remains while the action runs. */
    boolean sparesMajorityDuringAction(int nodes) {
        return sparesMajorityAfterAction(nodes) && !has(OperatorAction.RESTART);
    }

    /** Returns whether a connected majority remains from the end of the action until the end of the fault. */
    boolean sparesMajorityAfterAction(int nodes) {
        // Until a third node has joined, the two members need each other.
        return fault.sparesMajority() && !(has(OperatorAction.ADD_MEMBER) && nodes <= SMALL_CLUSTER);
    }

    /** Returns whether a majority of the members may restart together. */
    boolean restartsMajority(int nodes) {
        boolean takesNodeAway =
                has(OperatorAction.RESTART) || has(OperatorAction.ADD_MEMBER) || has(OperatorAction.REMOVE_MEMBER);
        return fault.restartsMajority() || (fault.killsOneNode() && takesNodeAway && nodes <= SMALL_CLUSTER);
    }

    String title() {
        return fault.title() + action.map(what -> " with " + what.title()).orElse("") + (isIdle ? " while idle" : "");
    }
}
