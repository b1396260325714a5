// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner.step;

import java.util.List;

/** A step that changes nothing. It gives the executor a value that later steps use. */
public sealed interface Declaration extends Step {
    /** The node of a host, and its client endpoint. */
    record Seat(String node, String endpoint) implements Declaration {}

    /** All members, each as {@code NODE=HOST:PORT NAME}. */
    record Peers(List<String> members) implements Declaration {}

    /** The certificate with which the command uses the cluster. */
    record Credential(String name) implements Declaration {}

    /** Lines for the settings of new nodes. */
    record Settings(List<String> lines) implements Declaration {}

    /** Lines for the manifest of new nodes. */
    record ManifestKeys(List<String> lines) implements Declaration {}

    /** The certificate of the keeper of a host, and then those of its backups and its notifier if it has them. */
    record Identity(List<String> certificates) implements Declaration {}

    /** The service of a deployment, and its user. */
    record Service(String name, String user) implements Declaration {}

    /** The manifest of the service, as the hosts get it. */
    record Manifest(String text) implements Declaration {}
}
