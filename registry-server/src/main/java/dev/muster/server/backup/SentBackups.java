// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.backup;

import dev.muster.core.CriticalChanges;
import dev.muster.core.RegistryState;
import dev.muster.v1.BackupNeed;
import dev.muster.v1.SentBackup;

/**
 * Remembers the newest backup that this node has sent, because {@code muster backup save} leaves no trace in the registry.
 * Thread-safe.
 */
public final class SentBackups {
    private long revision;
    private long fingerprint;

    /** Records that a client has received a complete backup of this state. */
    public synchronized void add(RegistryState state) {
        if (state.revision() > revision) {
            revision = state.revision();
            fingerprint = CriticalChanges.fingerprint(state);
        }
    }

    /** Returns a copy of {@code need} with the revision and fingerprint of the newest sent backup. */
    public synchronized BackupNeed addTo(BackupNeed need) {
        return need.toBuilder()
                .setSentRevision(revision)
                .setSentFingerprint(fingerprint)
                .build();
    }

    /** Returns the newest sent backup. Its revision is 0 if there is none. */
    public synchronized SentBackup newest() {
        return SentBackup.newBuilder()
                .setRevision(revision)
                .setFingerprint(fingerprint)
                .build();
    }
}
