// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner.step;

/** A step that a dry run only describes. */
public sealed interface Change extends Step
        permits InstallationStep, CertificateStep, NodeStep, KeeperStep, AccessStep, ReleaseStep {
    /**
     * Returns the line that a dry run prints for this step; empty if it prints none. {@code hosts} has the names of the
     * step's hosts.
     */
    default String describe(String hosts) {
        return "";
    }
}
