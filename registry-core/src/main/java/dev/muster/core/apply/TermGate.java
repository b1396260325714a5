// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Rejection;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Stamp;

/**
 * Ensures that only the leader of the current term changes the registry.
 *
 * <p>A term starts with the first command of its leader. From then on, commands of all other terms are rejected. Thus
 * no lease expires by the clock of a deposed leader. Stateless.
 */
final class TermGate {
    private TermGate() {}

    /** Accepts a command of the current term or one that starts a newer term, and advances the clock. */
    static void check(Draft draft) {
        Stamp stamp = draft.command().getStamp();
        boolean startsTerm = draft.command().getOpCase() == Command.OpCase.TERM_STARTED;
        boolean created = !draft.base().clusterId().isEmpty() && !draft.beginsEpoch();
        long currentTerm = draft.base().term();
        if (!created && !startsTerm) {
            throw Rejection.notCreated();
        }
        if (created && startsTerm && stamp.getTerm() <= currentTerm) {
            throw Rejection.staleTerm(stamp.getTerm(), "above " + currentTerm);
        }
        if (created && !startsTerm && stamp.getTerm() != currentTerm) {
            throw Rejection.staleTerm(stamp.getTerm(), String.valueOf(currentTerm));
        }
        draft.rules().stamp(stamp);
        draft.advanceClock();
    }
}
