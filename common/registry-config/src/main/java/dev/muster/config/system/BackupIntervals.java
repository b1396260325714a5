// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.system;

import java.time.Duration;

/** The rules for {@link BackupNames#INTERVAL}, which the backup program, the command line and the nodes share. */
public final class BackupIntervals {
    /**
     * The minimum time that one run of the scheduled backup may take before it is considered late. If the backup interval is shorter than
     * this, a run may exceed the interval, so that a heavily loaded machine raises no false alarm.
     */
    public static final Duration MIN_ROUND_TIME = Duration.ofMinutes(1);

    /** The shortest interval. */
    public static final Duration MIN = Duration.ofSeconds(1);

    private static final Duration MAX = Duration.ofDays(365);

    /** The longest time that a backup may be overdue before it is too old. The alert MusterBackupTooOld uses the same time. */
    private static final Duration MAX_DELAY = Duration.ofHours(2);

    private BackupIntervals() {}

    /** Returns whether backups can be saved at this interval. */
    public static boolean isValid(Duration interval) {
        return interval.compareTo(MIN) >= 0 && interval.compareTo(MAX) <= 0;
    }

    /** Returns the age at which the newest backup is too old. Leaves time to save and copy the next one. */
    public static Duration maxAge(Duration interval) {
        Duration delay = interval.compareTo(MIN_ROUND_TIME) < 0 ? MIN_ROUND_TIME : interval;
        return interval.plus(delay.compareTo(MAX_DELAY) > 0 ? MAX_DELAY : delay);
    }
}
