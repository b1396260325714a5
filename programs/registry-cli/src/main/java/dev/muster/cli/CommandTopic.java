// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

/** The groups of the top-level commands, in the order of the help. */
enum CommandTopic {
    DEPLOYMENT("Services on your hosts, over ssh"),
    SERVICES("Services"),
    COORDINATION("Locks and unique numbers"),
    CLUSTER("Cluster"),
    SECURITY("Security"),
    RECOVERY("Backup and recovery"),
    DIAGNOSIS("Diagnosis"),
    DAEMONS("Daemons"),
    INSTALLATION("Installation");

    private final String heading;

    CommandTopic(String heading) {
        this.heading = heading;
    }

    String heading() {
        return heading;
    }
}
