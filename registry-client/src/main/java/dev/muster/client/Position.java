// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

/**
 * A position in the history of the registry. Revisions are comparable only within one epoch; every restore from a
 * backup starts a new epoch. Immutable.
 *
 * @param epochId the random id of the epoch
 * @param epochOrdinal 1 until the first restore; from feature level 4 on the day of the last one, below it the number of restores plus 1
 * @param revision the number of changes up to this position
 */
public record Position(long epochId, long epochOrdinal, long revision) {
    /** Returns whether both positions belong to the same epoch. */
    public boolean sameEpoch(Position other) {
        return epochId == other.epochId && epochOrdinal == other.epochOrdinal;
    }
}
