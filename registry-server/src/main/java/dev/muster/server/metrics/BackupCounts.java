// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.metrics;

/**
 * The state of the folders with regular backups. Immutable.
 *
 * @param good the number of those whose last attempt succeeded
 * @param failing the number of those whose last attempt failed
 * @param due the earliest time at which a folder needs its next backup, in seconds since 1970; 0 if none has a backup
 */
public record BackupCounts(int good, int failing, long due) {
    static final BackupCounts NONE = new BackupCounts(0, 0, 0);
}
