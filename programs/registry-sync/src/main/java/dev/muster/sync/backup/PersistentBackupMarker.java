// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.backup;

import dev.muster.client.Change;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.host.Deadline;
import java.time.Duration;

/**
 * Registers an instance without a lease for a followed backup. This instance stays after the backup's process has
 * ended, so that the registry can report that the process is missing. Not thread-safe.
 */
final class PersistentBackupMarker {
    private static final Duration RETRY_INTERVAL = Duration.ofMinutes(1);

    private final BackupContext context;
    private final MusterClient client;
    private final ServiceInstance instance;
    private Deadline nextAttempt;
    private boolean written;

    PersistentBackupMarker(BackupContext context, MusterClient client, ServiceInstance instance) {
        this.context = context;
        this.client = client;
        this.instance = instance;
        this.nextAttempt = context.deadline(Duration.ZERO);
    }

    /** Registers the instance unless that is done, or has just failed. Blocks until the cluster answers. */
    void write() {
        if (written || !nextAttempt.isExpired()) {
            return;
        }
        nextAttempt = context.deadline(RETRY_INTERVAL);
        try {
            client.writeDirect(Change.register(instance));
            written = true;
        } catch (MusterException e) {
            context.log("warning: the folder is not registered yet, so nothing would report the end of this process: "
                    + e.detail());
        }
    }
}
