// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.layout;

/**
 * The owner, the group and the mode of a file. Immutable.
 *
 * @param mode the nine permission bits
 */
public record Ownership(String user, String group, int mode) {
    public static final String ROOT = "root";
    /**
     * The system user of units whose manifest names no user. On a host that has not been converted to separate users, all programs run as
     * this user.
     */
    public static final String SERVICES = "muster";

    public static final String NODE = "muster-node";
    public static final String BACKUPS = "muster-backup";

    /**
     * The system user of the notifier. The name has an underscore, because {@code muster-notifier} is the user of a deployed service with
     * the name "notifier".
     */
    public static final String NOTIFIER = "muster_notifier";

    /** The ownership of the private key of the host's node. */
    public static final Ownership NODE_KEY = new Ownership(ROOT, NODE, 0640);

    /** Returns the ownership of a file of a user and the user's own group. */
    public static Ownership of(String user, int mode) {
        return new Ownership(user, user, mode);
    }

    /** Whether the user {@code reader} can read the file, assuming that the user's only group has the user's name. */
    public boolean isReadableBy(String reader) {
        return (mode & (user.equals(reader) ? 0400 : group.equals(reader) ? 040 : 04)) != 0;
    }

    /** Returns the mode in the form that {@code chmod} takes. */
    public String octalMode() {
        return "%04o".formatted(mode);
    }
}
