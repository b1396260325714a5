// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

/** What the script tells the planner about hosts. A host that could not be asked has the fact {@code error}. */
enum Topic {
    /** What {@code survey} of {@code on-host-facts.sh} prints. The script always begins with this. */
    SURVEY,
    /** The same from the hosts for services. */
    SERVICES,
    /** What {@code check_units} of {@code on-host-users.sh} prints. */
    UNITS,
    /** Each host names the nodes that it sees serving, as {@code serves}. */
    SERVING,
    /** The same from one host, with the leader last. */
    ORDER,
    /** Hosts whose nodes were not restarted with others, because they had joined the cluster meanwhile. */
    SPARED,
    /** The survey of a host that has left the cluster. */
    LOST
}
