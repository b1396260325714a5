// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.EpochPosition;
import dev.muster.core.RegistryState;
import dev.muster.core.lease.Lease;
import dev.muster.core.session.AutomaticResults;
import dev.muster.core.session.Sessions;
import dev.muster.internal.v1.Genesis;
import dev.muster.v1.EventType;
import dev.muster.v1.Restore;

/**
 * Starts a new epoch with the state of a backup.
 *
 * <p>The instances stay. All sessions end: a session describes which writes were executed, and nobody knows which ones were
 * executed after the backup. The key sets that they held are lost. Their leases remain for one full TTL and belong to no session,
 * so that the instances stay registered until their processes register again or had the time to do so.
 *
 * <p>From feature level 4 on, the epoch begins at an {@link EpochPosition} from the clock, and all locks end. Stateless.
 *
 * <p>The cluster chooses the id of the epoch, because one from the restoring tool would have to be carried between
 * machines. The feature level of the backup stays, because a backup is the way back to the previous release. Only old logs
 * have restores below the floor; today a node raises such a backup first.
 *
 * <p>The ordinal of the new epoch is the number of days since 1 January 2025 (UTC), and the revisions begin at 10^10
 * plus the microsecond of that day, so two restores of one day have the same ordinal. Fencing tokens rise if the clocks
 * are accurate to a second, and a cluster averages fewer than 300,000 changes a second. If the clock is before 2025,
 * after August 2049 or behind the start of the backup's epoch, the restore continues with the next ordinal, as below
 * level 4.
 *
 * <p>A lease of the backup ends at the restore, unless it has an instance, or an event that its client has begun and not ended. The
 * pause in which no lock is granted begins when the restored cluster has a leader, and again with each new leader until it has passed
 * once.
 */
final class Restoration {
    private Restoration() {}

    static void begin(Draft draft, Genesis genesis) {
        RegistryState base = draft.base();
        long timeMillis = draft.command().getStamp().getTimeMillis();
        EpochPosition first = EpochPosition.afterRestore(base, timeMillis);
        draft.beginEpoch(genesis, first);
        draft.sessions = Sessions.empty();
        draft.automaticResults = AutomaticResults.empty();
        for (Lease lease : base.leases().all()) {
            draft.leases = draft.leases.with(new Lease(lease.id(), lease.ttlMillis(), 0, 0, lease.owner()));
        }
        String cause = "epoch " + first.ordinal() + " begins with revision " + base.revision() + " of epoch "
                + base.epochOrdinal() + " of cluster " + base.clusterId() + "; sessions that ended with that: "
                + base.sessions().size();
        if (!base.pastRules().hasSafeRestores()) {
            draft.emit(EventType.EVENT_TYPE_RESTORED, cause);
        } else {
            int locks = LockRestoration.endAll(draft);
            endUnusedLeases(draft);
            RevisionRenumberer.apply(draft);
            draft.emit(EventType.EVENT_TYPE_RESTORED, cause + "; locks: " + locks + clockWarning(base, timeMillis))
                    .setRestore(Restore.newBuilder()
                            .setEpochOrdinal(first.ordinal())
                            .setBackupClusterId(base.clusterId())
                            .setBackupEpochOrdinal(base.epochOrdinal())
                            .setBackupRevision(base.revision())
                            .build());
            LockRestoration.pause(draft, genesis.getLockPauseMillis());
        }
        KeyspaceChanges.allSessionsEnded(draft, "their session ended with its epoch");
        if (draft.rules().past().hasKeyspaceChanges()) {
            KeyspaceRestoration.continueAll(draft, genesis.getEpochId());
        }
    }

    /**
     * Ends the leases without instances or open pairs. Such a lease may have carried a lock, which the restore has removed or which was
     * registered only after the backup. As long as the holder could renew the lease, it would believe that it still has the lock.
     */
    private static void endUnusedLeases(Draft draft) {
        for (Lease lease : draft.leases.all()) {
            if (LeaseChanges.isUnused(draft, lease)) {
                draft.leases = draft.leases.without(lease.id());
            }
        }
    }

    private static String clockWarning(RegistryState backup, long timeMillis) {
        return EpochPosition.byClock(backup, timeMillis).isPresent()
                ? ""
                : "; fencing tokens may repeat, because the leader's clock shows " + timeMillis
                        + " ms since 1970 (expected: after the epoch of the backup began, and from 2025 to August 2049)";
    }
}
