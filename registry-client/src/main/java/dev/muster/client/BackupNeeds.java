// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.util.Optional;

/**
 * Describes how recent a backup must be to contain every change that a restore must not undo, as one node knows it. Immutable.
 *
 * @param keyspaces the need for changes of keyspaces and of the feature level; it also has the position of the node
 * @param access the need for changes of access; empty if the node does not tell
 * @param temporary whether the node deletes its data when it stops, as in development mode, so that it needs no backup
 */
public record BackupNeeds(BackupNeed keyspaces, Optional<Access> access, boolean temporary) {
    /** Describes a node that keeps its data. */
    public BackupNeeds(BackupNeed keyspaces, Optional<Access> access) {
        this(keyspaces, access, false);
    }

    /**
     * The roles, principals and credentials of a node. Immutable.
     *
     * @param revision the revision of the node
     * @param fingerprint the fingerprint of all of them at that revision
     */
    public record Access(long revision, long fingerprint) {
        /** Returns whether a backup of this epoch has the same access, or a later one. */
        public boolean isMetBy(long backupRevision, long backupFingerprint) {
            return backupRevision >= revision || backupFingerprint == fingerprint;
        }
    }
}
