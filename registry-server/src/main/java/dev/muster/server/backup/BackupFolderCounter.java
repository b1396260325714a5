// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.backup;

import dev.muster.config.system.BackupNames;
import dev.muster.config.system.SystemNames;
import dev.muster.core.catalog.Catalog;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.Status;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;

/** Counts the folders that {@code muster backup run} and {@code muster backup follow} have registered. Stateless. */
public final class BackupFolderCounter {
    /**
     * The folders with regular backups.
     *
     * @param good the number of those whose last attempt succeeded
     * @param failing the number of those whose last attempt failed
     * @param due the earliest time at which a folder needs its next backup, in seconds since 1970; 0 if none has a backup
     */
    public record Regular(int good, int failing, long due) {}

    /**
     * Counts of the folders with a continuous backup ({@code muster backup follow}), running or ended.
     *
     * @param current the number of those that keep up
     * @param stale the number of those that have been behind for too long
     * @param ended the number of those whose process is gone
     */
    public record Followed(int current, int stale, int ended) {
        /** Returns the number of folders that have a process. */
        public int running() {
            return current + stale;
        }
    }

    /**
     * Matches the suffix of the id of a backup folder's second instance. Each folder is registered as two instances: the first
     * one ends with the backup process, and the second one stays after that process has exited.
     */
    private static final Pattern LAST = Pattern.compile(BackupNames.LAST + "$");

    private BackupFolderCounter() {}

    /** Returns whether the request is a lookup of the service under which backup folders are registered, in the current state. */
    public static boolean areReadBy(Object request) {
        return request instanceof LookupRequest lookup
                && lookup.getNamespace().equals(SystemNames.NAMESPACE)
                && lookup.getService().equals(BackupNames.SERVICE)
                && !lookup.hasAt();
    }

    /** Counts the folders with regular backups. */
    public static Regular regular(Catalog catalog) {
        int good = 0;
        int failing = 0;
        Map<String, Long> dueByFolder = new HashMap<>();
        for (InstanceRecord backup : instances(catalog)) {
            Map<String, String> metadata = backup.toInstance().getMetadataMap();
            String folder = folder(backup);
            if (metadata.containsKey(BackupNames.INTERVAL) && folder.equals(backup.id())) {
                good += backup.status() == Status.STATUS_UP ? 1 : 0;
                failing += backup.status() == Status.STATUS_DOWN ? 1 : 0;
            }
            due(metadata).ifPresent(time -> dueByFolder.merge(folder, time, Math::max));
        }
        return new Regular(
                good, failing, dueByFolder.values().stream().min(Long::compare).orElse(0L));
    }

    /** Counts the followed folders. */
    public static Followed followed(Catalog catalog) {
        int current = 0;
        int stale = 0;
        Set<String> folders = new HashSet<>();
        for (InstanceRecord backup : instances(catalog)) {
            if (!backup.toInstance().containsMetadata(BackupNames.INTERVAL)) {
                String folder = folder(backup);
                folders.add(folder);
                if (folder.equals(backup.id())) {
                    current += backup.status() == Status.STATUS_UP ? 1 : 0;
                    stale += backup.status() == Status.STATUS_UP ? 0 : 1;
                }
            }
        }
        return new Followed(current, stale, folders.size() - current - stale);
    }

    private static Iterable<InstanceRecord> instances(Catalog catalog) {
        ServiceEntry backups = catalog.service(SystemNames.NAMESPACE, BackupNames.SERVICE);
        return backups == null ? List.of() : backups.unordered();
    }

    private static String folder(InstanceRecord backup) {
        return LAST.matcher(backup.id()).replaceFirst("");
    }

    /**
     * Returns when the next backup is due, in epoch seconds. Empty if the metadata is missing or malformed: anybody who may register
     * this service can write anything into it.
     */
    private static OptionalLong due(Map<String, String> metadata) {
        try {
            return OptionalLong.of(Instant.parse(metadata.getOrDefault(BackupNames.LAST_GOOD, ""))
                    .plus(Duration.parse(metadata.getOrDefault(BackupNames.INTERVAL, "")))
                    .getEpochSecond());
        } catch (DateTimeException | ArithmeticException noRegularBackup) {
            return OptionalLong.empty();
        }
    }
}
