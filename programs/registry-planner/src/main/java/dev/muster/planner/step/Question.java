// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner.step;

import java.util.List;

/** The last step of a plan. The planner gets the answers, and computes the rest of the command. */
public sealed interface Question extends Step {
    /** Asks each host which of the nodes at these endpoints serve. */
    record AskServing(String endpoints) implements Question {}

    /** Asks each host for the releases and feature levels of the nodes at these endpoints. */
    record AskVersions(String endpoints) implements Question {}

    /** Asks one host after the other which nodes serve and which one leads, until one knows. */
    record AskOrder() implements Question {}

    /** Surveys a host that has left the cluster. */
    record AskLost() implements Question {}

    /** Surveys the hosts for services. */
    record AskServices() implements Question {}

    /** Asks whether all units can start with separate users. */
    record AskUnits() implements Question {}

    /**
     * Asks the first host to list the principals with access to the cluster, and all hosts for the keyspaces of their
     * services.
     */
    record AskAccess() implements Question {}

    /**
     * Asks for the state of the service, and whether each host already has the files of this release. {@code release}
     * and {@code checksum} are empty unless the command is a deployment.
     */
    record AskReleases(String release, String checksum) implements Question {}

    /** Asks whether the hosts can return to a release. */
    record AskCheck(String release) implements Question {}

    /** Asks for the state of the service after the changes. */
    record AskResult() implements Question {}

    /** Deploys a release on one host, and answers whether that has succeeded. No dry run has this step. */
    record AskDeploy(String release, String former) implements Question {}

    /** Rolls one host back to a release, and answers whether that has succeeded. No dry run has this step. */
    record AskRollback(String release, String former) implements Question {}

    /** Returns one host to its former release after a failure, and answers whether that has succeeded. No dry run has this step. */
    record AskReturn(String former) implements Question {}

    /** Runs the operator's command against the new instances of one host, and answers whether it has passed. No dry run has this step. */
    record AskVerify(String release) implements Question {}

    /** Replaces the processes of the service on one host, and answers whether that has succeeded. No dry run has this step. */
    record AskRestart() implements Question {}

    /**
     * Removes the service from one host, and answers whether that has succeeded. No dry run has this step.
     *
     * @param hasConsent whether the home directory may be deleted even if it has files when the service has stopped
     */
    record AskRemove(boolean deletesHome, boolean hasConsent) implements Question {}

    /**
     * Revokes the service's access to the registry, and answers {@code complete}. If the registry knows a unit of the
     * service at a keeper that is not among {@code keepers}, the access stays, and the answer is {@code runs}. No dry
     * run has this step.
     */
    record AskDismiss(String endpoints, List<String> keepers) implements Question {}
}
