// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

/** The commands of hosts.sh that need a plan. */
enum Command {
    UP,
    RESTART,
    ADD,
    REMOVE,
    REPLACE,
    RENEW,
    /** {@code renew --authority}. */
    AUTHORITY,
    /** {@code renew --drop-old}. */
    DROP_OLD;

    boolean renews() {
        return this == RENEW || this == AUTHORITY || this == DROP_OLD;
    }

    boolean changesMembers() {
        return this == ADD || this == REMOVE || this == REPLACE;
    }
}
