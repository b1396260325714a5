// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.keyspace;

import dev.muster.client.Key;
import dev.muster.client.KeySet;
import dev.muster.client.KeyspaceInfo;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.MusterException.Reason;
import dev.muster.v1.LedgerResponse;
import org.jspecify.annotations.Nullable;

/**
 * Prevents duplicates: refuses numbers of one keyspace that this client may already have received from another epoch or cluster.
 * Within an epoch the registry repeats nothing, and its answers may arrive in any order. Confined to the event loop.
 */
final class DuplicateNumberGuard {
    /** From this width on, each number contains its epoch. */
    private static final int EPOCH_FIELD_WIDTH = 96;

    private long epoch;
    private @Nullable Key highest;
    private @Nullable Key highestOfOtherEpochs;

    private long refusedEpoch;
    /** The keyspace's high-water mark (its next number) after the sets that this guard has refused; null while the guard accepts sets. */
    private @Nullable Key refusedMark;

    /** Returns whether the set may be used. If not, the guard refuses until {@link #check} succeeds. */
    boolean admits(KeySet set, long setEpoch) {
        boolean isCertainlyWide = set.first().toBigInteger().bitLength() >= EPOCH_FIELD_WIDTH;
        if (isCertainlyWide) {
            return true;
        }
        Key floor = setEpoch == epoch ? highestOfOtherEpochs : highest;
        boolean repeats = floor != null && set.first().compareTo(floor) <= 0;
        if (repeats || refusedMark(setEpoch) != null) {
            refusedMark = higher(set.last().plus(1), refusedMark(setEpoch));
            refusedEpoch = setEpoch;
            return false;
        }
        epoch = setEpoch;
        highestOfOtherEpochs = floor;
        highest = higher(set.last(), highest);
        return true;
    }

    boolean isRefusing() {
        return refusedMark != null;
    }

    /**
     * Ends the refusal if the keyspace's state shows that its next numbers are safe, and throws otherwise. A high-water mark that
     * only the refused sets have raised does not count.
     */
    void check(LedgerResponse answer) {
        KeyspaceInfo keyspace = KeyspaceMapper.keyspaceInfo(answer.getKeyspace());
        if (keyspace.width() >= EPOCH_FIELD_WIDTH) {
            highest = null;
            highestOfOtherEpochs = null;
        } else if (highest != null && isRefusing()) {
            Key bound = higher(highest, refusedMark(answer.getHeader().getEpochId()));
            if (keyspace.next().filter(mark -> mark.compareTo(bound) > 0).isEmpty()) {
                throw new MusterException(
                        Reason.CLOSED,
                        Fate.NOT_APPLIED,
                        "keyspace " + keyspace.name() + " repeats numbers: this client got numbers up to " + highest
                                + " before the cluster was restored or replaced; run 'muster keys advance "
                                + keyspace.name() + " --to N', with N above " + bound
                                + " and above all numbers that any process has used or holds");
            }
        }
        refusedMark = null;
    }

    private @Nullable Key refusedMark(long inEpoch) {
        return inEpoch == refusedEpoch ? refusedMark : null;
    }

    private static Key higher(Key one, @Nullable Key other) {
        return other != null && other.compareTo(one) > 0 ? other : one;
    }
}
