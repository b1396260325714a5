// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.Locale;

/** The commands of hosts.sh that need a plan. */
enum Command {
    SETUP,
    UP,
    STATUS,
    RESTART,
    ADD,
    REMOVE,
    REPLACE,
    /** {@code add}, {@code remove} or {@code replace} for hosts that run only services. */
    SERVICES,
    RENEW,
    /** {@code renew --authority}. */
    AUTHORITY,
    /** {@code renew --drop-old}. */
    DROP_OLD,
    DEPLOY,
    ROLLBACK,
    /** {@code muster restart}. */
    RESTART_SERVICE,
    UNDEPLOY;

    /** Returns its name in facts and messages. */
    String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Whether it concerns one service, and not the cluster. */
    boolean concernsService() {
        return this == DEPLOY || this == ROLLBACK || this == RESTART_SERVICE || this == UNDEPLOY;
    }

    boolean renews() {
        return this == RENEW || this == AUTHORITY || this == DROP_OLD;
    }

    boolean changesMembers() {
        return this == ADD || this == REMOVE || this == REPLACE;
    }

    /** Whether it starts all nodes, and creates the cluster if there is none. */
    boolean bringsUp() {
        return this == SETUP || this == UP;
    }

    /** Whether it installs hosts. */
    boolean installs() {
        return bringsUp() || changesMembers() || this == SERVICES;
    }
}
