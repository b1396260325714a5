// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import dev.muster.core.catalog.Catalog;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.server.metrics.BackupCounts;
import dev.muster.v1.Status;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** Counts the folders with regular backups that {@code muster backup run} has registered. Stateless. */
final class RegularBackups {
    /** Followed backups are instances of the same service, without this metadata. */
    private static final String INTERVAL = "interval";

    private static final String LAST_GOOD = "last-good";
    /** Ends the id of a second instance for each folder, which stays when the process ends. */
    private static final Pattern LAST = Pattern.compile("-last$");

    private RegularBackups() {}

    static BackupCounts count(Catalog catalog) {
        ServiceEntry backups = catalog.service("muster", "backup");
        int good = 0;
        int failing = 0;
        Map<String, Long> dueByFolder = new HashMap<>();
        if (backups != null) {
            for (InstanceRecord backup : backups.unordered()) {
                Map<String, String> metadata = backup.toInstance().getMetadataMap();
                String folder = LAST.matcher(backup.id()).replaceFirst("");
                if (metadata.containsKey(INTERVAL) && folder.equals(backup.id())) {
                    good += backup.status() == Status.STATUS_UP ? 1 : 0;
                    failing += backup.status() == Status.STATUS_DOWN ? 1 : 0;
                }
                due(metadata).ifPresent(time -> dueByFolder.merge(folder, time, Math::max));
            }
        }
        return new BackupCounts(
                good, failing, dueByFolder.values().stream().min(Long::compare).orElse(0L));
    }

    /** Anybody who may register this service can write anything into its metadata. */
    private static OptionalLong due(Map<String, String> metadata) {
        try {
            return OptionalLong.of(Instant.parse(metadata.getOrDefault(LAST_GOOD, ""))
                    .plus(Duration.parse(metadata.getOrDefault(INTERVAL, "")))
                    .getEpochSecond());
        } catch (DateTimeException | ArithmeticException noRegularBackup) {
            return OptionalLong.empty();
        }
    }
}
