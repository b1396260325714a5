// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.backup;

import dev.muster.backup.BackupSummary;
import dev.muster.client.Endpoint;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.ServiceInstance;
import dev.muster.config.system.BackupNames;
import dev.muster.config.system.SystemNames;
import dev.muster.host.HostName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * Builds the instances of the service {@code muster/backup}, each of which represents a backup folder in the registry.
 * Stateless.
 */
final class BackupInstance {

    private BackupInstance() {}

    /** Describes a folder on this host that follows the registry. */
    static ServiceInstance followed(Path folder) {
        return describe(folder, "", "");
    }

    /**
     * Describes a followed folder after its process has ended. This instance has no lease. It is down, so that earlier
     * releases show the folder as stale.
     */
    static ServiceInstance lastFollowed(Path folder, long revision) {
        return describe(folder, "", BackupNames.LAST)
                .metadata(BackupNames.REVISION, Long.toUnsignedString(revision))
                .status(InstanceStatus.DOWN);
    }

    /**
     * Describes a folder on this host with regular backups. Its id begins with the host name, so that events about the
     * instance show the host.
     */
    static ServiceInstance regular(Path folder, Duration interval) {
        return describe(folder, BackupNames.idPrefix(HostName.orElse("localhost")), "")
                .metadata(BackupNames.INTERVAL, interval.toString());
    }

    /** Describes the last good backup in a folder with regular backups. This instance has no lease, so it stays when the process ends. */
    static ServiceInstance last(Path folder, Duration interval, GoodBackups backups) {
        return withLastGood(
                describe(folder, BackupNames.idPrefix(HostName.orElse("localhost")), BackupNames.LAST)
                        .metadata(BackupNames.INTERVAL, interval.toString()),
                backups);
    }

    /**
     * Returns a copy of the instance with metadata about the backups: the time of the scheduled one, from which readers
     * derive when the next is due, and the epoch, revision and fingerprints of the newest.
     */
    static ServiceInstance withLastGood(ServiceInstance instance, GoodBackups backups) {
        BackupSummary newest = backups.newest().summary();
        return instance.metadata(
                        BackupNames.LAST_GOOD,
                        backups.scheduled().entry().time().toString())
                .metadata(BackupNames.EPOCH, Long.toHexString(newest.epochId()))
                .metadata(BackupNames.REVISION, Long.toUnsignedString(newest.revision()))
                .metadata(BackupNames.FINGERPRINT, Long.toHexString(newest.fingerprint()))
                .metadata(BackupNames.ACCESS, Long.toHexString(newest.accessFingerprint()));
    }

    private static ServiceInstance describe(Path folder, String idPrefix, String idSuffix) {
        String host = HostName.orElse("localhost");
        String path = folder.toAbsolutePath().normalize().toString();
        // Hash the host name and the path, because they can contain characters that are invalid in an instance id.
        String id = idPrefix + String.format("%08x", (host + ":" + path).hashCode()) + idSuffix;
        return ServiceInstance.of(InstanceKey.of(SystemNames.NAMESPACE, BackupNames.SERVICE, id))
                // An instance needs an endpoint, but a backup has no port. The metadata contains the real host name.
                .endpoint(new Endpoint("folder", "file", "localhost", 1))
                .metadata(Map.of(BackupNames.FOLDER, path, BackupNames.HOST, host));
    }
}
