// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.setup;

import dev.muster.client.Change;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.config.system.BackupNames;
import dev.muster.config.system.SystemNames;
import java.util.List;

/** Ends the warnings about backups on hosts that have left the cluster. Stateless. */
final class RemovedHostBackupCleanup {
    private RemovedHostBackupCleanup() {}

    /**
     * Deregisters the permanent instances that record the backup directories of these hosts. The instances of running backup processes
     * need no removal, because they expire with their leases.
     */
    static void forget(MusterClient client, List<String> hosts) {
        LookupQuery query = LookupQuery.of(BackupNames.SERVICE)
                .namespace(SystemNames.NAMESPACE)
                .withNotServing();
        client.lookup(query).instances().stream()
                .filter(instance -> instance.id().endsWith(BackupNames.LAST))
                .filter(instance -> hosts.contains(instance.metadata().getOrDefault(BackupNames.HOST, "")))
                .forEach(instance -> client.write(Change.deregister(instance.key())));
    }
}
