// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.keyspace.Ceiling;
import dev.muster.core.keyspace.Keyspace;
import dev.muster.core.keyspace.Uint128;
import dev.muster.v1.EventType;

/**
 * Reopens the keyspaces with a rate after a restore, where that is safe. Each skips to the value that its {@code Ceiling} will reach
 * after the margin for clock skew. The ceiling itself is not lifted, because the next restore would not know about numbers that were
 * issued above it. So the keyspace issues nothing until that margin has passed. Stateless.
 */
final class KeyspaceRestoration {
    private KeyspaceRestoration() {}

    static void continueAll(Draft draft, long newEpochId) {
        draft.keyspaces = draft.keyspaces.closingNewOnes(true);
        for (Keyspace keyspace : draft.keyspaces.all()) {
            // The ceiling of a closed keyspace says nothing about the numbers from before its creation or its rate.
            if (keyspace.spec().ceiling() != null
                    && keyspace.recover(draft.base().epochId()) != null) {
                continueIfSafe(draft, keyspace, newEpochId);
            }
        }
    }

    private static void continueIfSafe(Draft draft, Keyspace keyspace, long newEpochId) {
        long behind = draft.base().clockMillis() - draft.stampMillis();
        Uint128 safePoint = keyspace.safePoint(draft.stampMillis());
        if (behind > Ceiling.CLOCK_MARGIN_MILLIS) {
            reportClosed(draft, keyspace, "the leader's clock is " + behind + " ms behind the time of the backup");
        } else if (safePoint == null) {
            reportClosed(draft, keyspace, "its ceiling has passed its maximum");
        } else {
            KeyspaceLifeCycle.store(
                    draft,
                    keyspace.resume(newEpochId, safePoint, "restore", draft.nextRevision(), draft.clockMillis()),
                    EventType.EVENT_TYPE_KEYSPACE_RESUMED,
                    KeyspaceLifeCycle.describeSkip(keyspace, safePoint) + ", which its rate has allowed until now");
        }
    }

    private static void reportClosed(Draft draft, Keyspace keyspace, String reason) {
        KeyspaceLifeCycle.emitChange(draft, "closed despite its rate, because " + reason)
                .setKeyspace(keyspace.spec().name());
    }
}
