// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.doctor;

import dev.muster.cli.output.BackupReport;
import dev.muster.cli.output.BackupReports;
import dev.muster.cli.output.RegularBackup;
import dev.muster.sync.backup.RegularBackups;
import java.util.ArrayList;
import java.util.List;

/** Checks the backups that are registered in the cluster. */
record BackupCheck(BackupReports backups) implements DoctorCheck {
    private static final String SUBJECT = "backup";

    @Override
    public List<Finding> run() {
        if (!backups.failure().isEmpty()) {
            return List.of(Finding.warning(
                    SUBJECT,
                    backups.failureSentence(),
                    "run this with credentials that may read the service muster/backup, such as those of the keeper"));
        }
        if (backups.known().isEmpty() && backups.areExpected()) {
            return List.of(Finding.note(
                    SUBJECT,
                    "no backup is registered",
                    "save one each night with 'muster backup schedule', or each change with 'muster backup follow'"));
        }
        List<Finding> findings = new ArrayList<>();
        for (BackupReport backup : backups.known()) {
            if (!backup.problem().isEmpty()) {
                findings.add(Finding.warning(
                        SUBJECT,
                        "the " + backup.place() + ": " + backup.problem(),
                        "check that the backup runs on " + backup.host() + ", and that its disk has room"));
            }
            if (backup instanceof RegularBackup regular && regular.foreign() > 0) {
                findings.add(Finding.note(
                        SUBJECT,
                        "the " + backup.place() + ": " + RegularBackups.foreignText(regular.foreign()),
                        "if this cluster has lost its data, restore one; otherwise move them to another folder"));
            }
        }
        return List.copyOf(findings);
    }
}
