// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.config;

import dev.muster.server.storage.StorageException;

/**
 * The exit codes of the server, for scripts and supervisors. The meaning of a code never changes. The command line also
 * uses the codes 0 to 5. Codes from 64 on are specific to the server.
 */
public enum ExitCode {
    OK(0, "completed, or stopped as requested"),
    ERROR(1, "an error without a more specific code"),
    UNREACHABLE(2, "no node of the cluster could be reached"),
    INVALID(3, "wrong arguments or configuration"),
    REFUSED(4, "the registry refused the request"),
    UNHEALTHY(5, "the cluster or the node is not healthy"),
    INTERNAL(70, "a defect of the server"),
    DATA_IN_USE(73, "another process uses the data directory"),
    LOG_IO(74, "the log could not be written or read, or the disk is nearly full"),
    PORT_TAKEN(75, "the node cannot listen at its address"),
    FOREIGN_CLUSTER(76, "the data directory or a peer belongs to another cluster"),
    DATA_UNUSABLE(77, "the data directory is damaged; the node has to join again with an empty one"),
    FEATURE_LEVEL(78, "the cluster uses features that this version does not have"),
    SET_ASIDE(79, "the data must not be used again; after a restart the node joins with an empty data directory");

    private final int code;
    private final String meaning;

    ExitCode(int code, String meaning) {
        this.code = code;
        this.meaning = meaning;
    }

    /** The exit code for a data folder that cannot be used. */
    public static ExitCode of(StorageException.Kind kind) {
        return switch (kind) {
            case IN_USE -> DATA_IN_USE;
            case FOREIGN -> FOREIGN_CLUSTER;
            case UNUSABLE, VOTES_LOST -> DATA_UNUSABLE;
            case SET_ASIDE -> SET_ASIDE;
            case NEWER -> FEATURE_LEVEL;
            case IO -> LOG_IO;
        };
    }

    /** The number that the process returns to the operating system. */
    public int code() {
        return code;
    }

    /** The meaning of the code in one line, for the documentation. */
    public String meaning() {
        return meaning;
    }
}
