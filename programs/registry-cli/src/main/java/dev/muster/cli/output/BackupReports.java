// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import java.util.List;

/**
 * What a caller has found out about the backups of a cluster. Immutable.
 *
 * @param known the registered backups
 * @param failure why they could not be read; empty if they could
 * @param areExpected false for a node in development mode, whose data is temporary
 */
public record BackupReports(List<BackupReport> known, String failure, boolean areExpected) {
    /** The result if no node answers. */
    public static final BackupReports UNREACHABLE = new BackupReports(List.of(), "no node is reachable");

    /** Copies the list. */
    public BackupReports {
        known = List.copyOf(known);
    }

    /** Describes a cluster that should have backups. */
    public BackupReports(List<BackupReport> known, String failure) {
        this(known, failure, true);
    }

    /** Says why nothing is known. Only for reports with a failure. */
    public String failureSentence() {
        return "the state of the backups is unknown: " + failure;
    }
}
