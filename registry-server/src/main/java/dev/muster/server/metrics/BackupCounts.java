// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.metrics;

/**
 * The number of folders with regular backups. Immutable.
 *
 * @param good those whose last attempt succeeded
 * @param failing those whose last attempt failed
 */
public record BackupCounts(int good, int failing) {
    static final BackupCounts NONE = new BackupCounts(0, 0);
}
