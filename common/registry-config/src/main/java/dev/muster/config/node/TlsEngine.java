// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.node;

/** The TLS implementation that a node uses on its client ports. The JDK checks the certificates in each case. */
public enum TlsEngine {
    /** Selects an engine that accepts all kinds of client keys, which only the JDK does. */
    AUTO,
    /** BoringSSL if it works on this machine and with the key of the node, otherwise the JDK. */
    NATIVE,
    /** The JDK. */
    JDK
}
