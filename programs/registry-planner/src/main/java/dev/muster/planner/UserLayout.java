// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.List;
import java.util.Optional;

/**
 * The parts of a plan that depend on whether the cluster has one shared user or separate users: keepers, backups and hosts for services.
 * The planner calls the methods in the order of their declaration. For one plan.
 */
interface UserLayout {
    /** Reports problems. */
    void validate();

    /** Whether a node that may serve has to restart for this layout. */
    boolean restartsNodes();

    /** Whether the command may have to issue certificates, even if no node is new. */
    boolean issuesCertificates();

    /** Returns the hosts that have a keeper and no node. */
    ServiceHosts services();

    /** Adds the steps that install the release, and the checks that need its programs on the hosts. Starts nothing. */
    void installRelease();

    /** Returns the names of the certificates for keepers and backups. Call it once, before a step that uses them. */
    List<String> announceCertificates();

    /** Makes the hosts that have no node yet ready for one, and returns the hosts on which nodes may be started. */
    List<Host> prepareHosts();

    /** Completes an installation whose nodes serve. */
    void finishInstallation(RestartPlanner restarts);

    /** Records in the inventory, if there is one, that the leaving host is no longer part of the cluster. */
    void recordRemoval();

    /** Completes a change of the hosts. {@code left} is the lost host, if it answers and was a host of this cluster. */
    void finishChange(Optional<Host> left);

    /** Completes a restart of all nodes. */
    void finishRestart();

    /** Returns the hosts that lack the files of the release. */
    static List<String> needy(List<Host> hosts) {
        return hosts.stream()
                .filter(host -> !host.hasPackage() && !host.facts().has("build"))
                .map(Host::destination)
                .toList();
    }
}
