// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.backup;

import dev.muster.backup.BackupArchive.Whole;
import dev.muster.client.Endpoint;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.ServiceInstance;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;

/**
 * A folder with backups as an instance of the service {@code muster/backup}: its id, and the names of its metadata.
 * Stateless.
 */
final class BackupInstance {
    static final String NAMESPACE = "muster";
    static final String SERVICE = "backup";

    static final String FOLDER = "folder";
    static final String HOST = "host";
    /** The newest durable revision in the folder. */
    static final String REVISION = "revision";

    /** The time between two regular backups. Followed backups have none. The metrics of the nodes read it, too. */
    static final String INTERVAL = "interval";
    /** When the newest good regular backup was started. */
    static final String LAST_GOOD = "last-good";
    /** The id of the epoch of that backup, in hexadecimal digits. Release 0.3.0 does not write it. */
    static final String EPOCH = "epoch";
    /** The number of regular backups of other epochs in the folder; absent if there are none. */
    static final String FOREIGN = "foreign";
    /** Why the last regular backup failed. */
    static final String PROBLEM = "problem";

    /** Ends the id of the instances that stay when their process ends. The metrics of the nodes know it, too. */
    static final String LAST = "-last";

    private static final int MAX_HOST_CHARS = 64;

    private BackupInstance() {}

    /** Describes a folder on this host that follows the registry. */
    static ServiceInstance followed(Path folder) {
        return describe(folder, "", "");
    }

    /**
     * Describes such a folder after its process has ended. This instance has no lease. It is down, so that earlier releases show
     * the folder as stale.
     */
    static ServiceInstance lastFollowed(Path folder, long revision) {
        return describe(folder, "", LAST)
                .metadata(REVISION, Long.toUnsignedString(revision))
                .status(InstanceStatus.DOWN);
    }

    /** Describes a folder on this host with regular backups. Its id begins with the name of the host, for events. */
    static ServiceInstance regular(Path folder, Duration interval) {
        return describe(folder, idPrefix(host()), "").metadata(INTERVAL, interval.toString());
    }

    /** Describes the last good backup in such a folder. This instance has no lease, so it stays when the process ends. */
    static ServiceInstance last(Path folder, Duration interval, Whole backup) {
        return withLastGood(describe(folder, idPrefix(host()), LAST).metadata(INTERVAL, interval.toString()), backup);
    }

    /** Returns a copy with the time, the epoch and the revision of this backup. */
    static ServiceInstance withLastGood(ServiceInstance instance, Whole backup) {
        return instance.metadata(LAST_GOOD, backup.entry().time().toString())
                .metadata(EPOCH, Long.toHexString(backup.summary().epochId()))
                .metadata(REVISION, Long.toUnsignedString(backup.summary().revision()));
    }

    /** Uses only characters that are valid at each feature level. */
    static String idPrefix(String host) {
        String name = host.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-") + "-";
        return name.substring(Math.max(0, name.length() - MAX_HOST_CHARS)).replaceFirst("^-+", "");
    }

    private static ServiceInstance describe(Path folder, String idPrefix, String idSuffix) {
        String host = host();
        String path = folder.toAbsolutePath().normalize().toString();
        // Host names and paths can contain characters that are invalid in an instance id.
        String id = idPrefix + String.format("%08x", (host + ":" + path).hashCode()) + idSuffix;
        return ServiceInstance.of(InstanceKey.of(NAMESPACE, SERVICE, id))
                // An instance needs an endpoint, but a backup has no port. The metadata contains the real host name.
                .endpoint(new Endpoint("folder", "file", "localhost", 1))
                .metadata(Map.of(FOLDER, path, HOST, host));
    }

    private static String host() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }
}
