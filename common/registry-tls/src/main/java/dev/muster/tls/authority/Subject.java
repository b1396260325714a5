// SPDX-License-Identifier: Apache-2.0
package dev.muster.tls.authority;

import java.util.List;

/**
 * The owner of a certificate. Immutable.
 *
 * @param name the name of the node or the client
 * @param node whether the certificate identifies its owner as a node of the cluster
 * @param hosts the DNS names and IP addresses of a node; empty for a client
 */
public record Subject(String name, boolean node, List<String> hosts) {
    /** Copies the list. */
    public Subject {
        hosts = List.copyOf(hosts);
    }

    /** Returns a node with these DNS names and IP addresses. */
    public static Subject node(String name, List<String> hosts) {
        return new Subject(name, true, hosts);
    }

    /** Returns a client. */
    public static Subject client(String name) {
        return new Subject(name, false, List.of());
    }
}
