// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.node;

/**
 * Which connections a node accepts and opens. Neighbouring modes work together in one cluster, so that a running cluster
 * changes from plaintext to TLS, or back, by one rolling restart for each step.
 */
public enum TlsMode {
    /** Accepts and opens plaintext connections. */
    OFF,
    /** Accepts both kinds, opens plaintext connections. */
    ALLOW,
    /** Accepts both kinds, opens TLS connections. */
    PREFER,
    /** Accepts and opens TLS connections, and both sides have to present a certificate. */
    REQUIRE;

    /** Whether a node accepts plaintext connections. */
    public boolean acceptsPlaintext() {
        return this != REQUIRE;
    }

    /** Whether a node connects to other nodes with TLS. */
    public boolean connectsWithTls() {
        return this == PREFER || this == REQUIRE;
    }
}
