// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import dev.muster.core.catalog.Catalog;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.server.metrics.BackupCounts;
import dev.muster.v1.Status;

/** Counts the folders with regular backups that {@code muster backup run} has registered. Stateless. */
final class RegularBackups {
    /** Followed backups are instances of the same service, without this metadata. */
    private static final String INTERVAL = "interval";

    private RegularBackups() {}

    static BackupCounts count(Catalog catalog) {
        ServiceEntry backups = catalog.service("muster", "backup");
        int good = 0;
        int failing = 0;
        if (backups != null) {
            for (InstanceRecord backup : backups.unordered()) {
                if (backup.toInstance().containsMetadata(INTERVAL)) {
                    good += backup.status() == Status.STATUS_UP ? 1 : 0;
                    failing += backup.status() == Status.STATUS_DOWN ? 1 : 0;
                }
            }
        }
        return new BackupCounts(good, failing);
    }
}
