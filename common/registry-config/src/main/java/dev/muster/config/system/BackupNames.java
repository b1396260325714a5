// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.system;

import java.util.Locale;

/** The service {@code muster/backup}, in which each folder with backups is an instance, and the keys of its metadata. */
public final class BackupNames {

    public static final String SERVICE = "backup";

    public static final String FOLDER = "folder";
    public static final String HOST = "host";
    /** The newest durable revision in the folder. */
    public static final String REVISION = "revision";

    /** The time between two scheduled backups. Absent for a continuous backup ({@code muster backup follow}). */
    public static final String INTERVAL = "interval";
    /** When the newest good scheduled backup was started. */
    public static final String LAST_GOOD = "last-good";
    /** The epoch id of the newest good backup, in hexadecimal digits. Release 0.3.0 does not write it. */
    public static final String EPOCH = "epoch";
    /**
     * The fingerprint of the keyspaces and the feature level in the newest backup, in hexadecimal digits. Releases up to 0.6.0 do not
     * write it, and save no extra backup when keyspaces or the feature level change.
     */
    public static final String FINGERPRINT = "fingerprint";
    /**
     * The fingerprint of the roles, principals and credentials in the newest backup, in hexadecimal digits. Releases up to 0.7.0 do not
     * write it, and save no extra backup when these change.
     */
    public static final String ACCESS = "access";
    /** The number of regular backups of other epochs in the folder; absent if there are none. */
    public static final String FOREIGN = "foreign";
    /** Why the last regular backup failed. */
    public static final String PROBLEM = "problem";

    /**
     * The id suffix of an additional instance that describes the last backup in a folder. That instance has no lease, so it stays when
     * the backup process ends.
     */
    public static final String LAST = "-last";

    private static final int MAX_HOST_CHARS = 64;

    private BackupNames() {}

    /** Returns the beginning of the instance ids of a host, with only characters that are valid in an id. */
    public static String idPrefix(String host) {
        String name = host.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-") + "-";
        return name.substring(Math.max(0, name.length() - MAX_HOST_CHARS)).replaceFirst("^-+", "");
    }
}
