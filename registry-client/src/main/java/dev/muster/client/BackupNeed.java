// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.util.OptionalLong;

/**
 * Describes how recent a backup must be to contain every change of keyspaces and of the feature level, as one node knows it.
 * Restoring a backup that lacks such a change can issue numbers twice. Immutable.
 *
 * @param position the position of the node
 * @param revision a backup of this epoch with this or a later revision contains all changes
 * @param exact whether every backup before {@code revision} is known to lack a change. If false, an earlier backup still contains all
 *     changes if it has the same {@code fingerprint}
 * @param fingerprint the fingerprint of the feature level and of the definitions of all keyspaces
 * @param changed whether the cluster has keyspaces, or its events show a change
 * @param sentRevision the revision of the newest backup that this node has sent since its start; 0 for none
 * @param sentFingerprint the fingerprint of the backup with {@code sentRevision}
 * @param newKeyspacesClosed whether new keyspaces of fewer than 96 bits begin closed; see {@link Keyspaces#allowNew}
 */
public record BackupNeed(
        Position position,
        long revision,
        boolean exact,
        long fingerprint,
        boolean changed,
        long sentRevision,
        long sentFingerprint,
        boolean newKeyspacesClosed) {

    /**
     * Returns whether a backup of this epoch is known to contain all changes. Pass an empty {@code backupFingerprint} if the backup's
     * fingerprint is unknown.
     */
    public boolean isMetBy(long backupRevision, OptionalLong backupFingerprint) {
        return backupRevision >= revision || (!exact && backupFingerprint.equals(OptionalLong.of(fingerprint)));
    }
}
