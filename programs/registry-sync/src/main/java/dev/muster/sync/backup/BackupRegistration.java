// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.backup;

import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.MusterClient;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.config.system.BackupNames;
import dev.muster.host.Deadline;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * Registers a followed backup as an instance of the service {@code muster/backup}, so that {@code muster status} can
 * show how far each backup is behind. The instance belongs to the session of this command; if the command is killed,
 * the instance expires and an event records that. Its status is DOWN while the folder has been behind for longer than
 * {@link #STALE_AFTER}. Not thread-safe.
 */
public final class BackupRegistration implements AutoCloseable {
    /** A backup that has been behind for this long is stale. */
    static final Duration STALE_AFTER = Duration.ofSeconds(30);

    /** The revision is updated at most once in this time, and only if it changed. */
    private static final Duration UPDATE_INTERVAL = Duration.ofSeconds(10);

    private final BackupContext context;
    private final Registration registration;
    private final Map<String, String> metadata;
    private InstanceStatus status = InstanceStatus.UP;
    private long publishedRevision;
    private Deadline nextUpdate;
    private Deadline staleDeadline;

    private BackupRegistration(
            BackupContext context, Registration registration, Map<String, String> metadata, long revision) {
        this.context = context;
        this.registration = registration;
        this.metadata = metadata;
        this.publishedRevision = revision;
        this.nextUpdate = context.deadline(UPDATE_INTERVAL);
        this.staleDeadline = context.deadline(STALE_AFTER);
    }

    /**
     * Starts to register the folder and returns at once.
     *
     * @param revision the newest durable revision in the folder
     */
    public static BackupRegistration announce(BackupContext context, MusterClient client, Path folder, long revision) {
        ServiceInstance instance =
                BackupInstance.followed(folder).metadata(BackupNames.REVISION, Long.toUnsignedString(revision));
        Map<String, String> metadata = new TreeMap<>(instance.metadata());
        return new BackupRegistration(context, client.announce(instance), metadata, revision);
    }

    /**
     * Updates the registration if the status changed or the next update is due.
     *
     * @param revision the newest durable revision in the folder
     * @param behind the number of revisions that the folder is behind the node
     */
    public void report(long revision, long behind) {
        if (behind == 0) {
            staleDeadline = context.deadline(STALE_AFTER);
        }
        InstanceStatus now = staleDeadline.isExpired() ? InstanceStatus.DOWN : InstanceStatus.UP;
        // The previous update has itself created one revision. If that is the only new one, there is nothing to
        // publish.
        if (now != status || (nextUpdate.isExpired() && revision > publishedRevision + 1)) {
            status = now;
            publishedRevision = revision;
            nextUpdate = context.deadline(UPDATE_INTERVAL);
            metadata.put(BackupNames.REVISION, Long.toUnsignedString(revision));
            var _ = registration.updateAsync(InstanceUpdate.none().status(now).metadata(metadata));
        }
    }

    /** Deregisters the folder. */
    @Override
    public void close() {
        registration.close();
    }
}
