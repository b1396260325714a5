// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

/**
 * A position in the history of the registry. Revisions are comparable only within one epoch; every restore from a
 * backup starts a new epoch. Immutable.
 *
 * @param epochId the random id of the epoch
 * @param epochOrdinal the number that orders epochs: 1 until the first restore. After that, it is the day of the last restore
 * @param revision the number of changes up to this position
 */
public record Position(long epochId, long epochOrdinal, long revision) {
    /** Returns whether both positions belong to the same epoch. */
    public boolean sameEpoch(Position other) {
        return epochId == other.epochId && epochOrdinal == other.epochOrdinal;
    }
}
