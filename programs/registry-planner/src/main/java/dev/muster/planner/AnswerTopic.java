// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

/**
 * The subjects on which the planner gets answers from hosts. The executor stores each answer under its topic. A host
 * that could not be asked has the fact {@code error}.
 */
public enum AnswerTopic {
    /** The files and processes of a host. Each command begins with this; one for a service asks only about the keeper. */
    SURVEY,
    /** The survey of the hosts for services, with the same facts as {@link #SURVEY}. */
    SERVICES,
    /** What would prevent the change of a host to separate users. */
    UNITS,
    /** Each host names the nodes that it sees serving, as {@code serves}. */
    SERVING,
    /** Each host names the nodes that answer it, as {@code runs NODE LEVEL VERSION}. */
    VERSIONS,
    /** The serving nodes as one host sees them, with the leader last. */
    ORDER,
    /** Hosts whose nodes were not restarted with others, because they had joined the cluster meanwhile. */
    SPARED,
    /** The survey of a host that has left the cluster. */
    LOST,
    /** What {@code muster tour list-access} prints on the host of a node. */
    ACCESS,
    /** The keyspaces that deployments have noted on a host, each as {@code FILE:KEYSPACE}. */
    KEYSPACES,
    /** The state of a service before a change of its release. */
    RELEASES,
    /** The state of a service after a change of its release. */
    RESULT,
    /** Whether a host can return to the target of a rollback. */
    CHECK,
    /** Whether a host has changed to the new release, or has restarted or removed the service. */
    SWITCH,
    /** Whether a host has returned to its former release. */
    RETURN,
    /** Whether the command of {@code --verify} has passed for a host. */
    VERIFY,
    /** Whether the access of a removed service has ended. */
    DISMISSAL
}
