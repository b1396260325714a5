// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.node;

/** Which implementation of TLS answers at the ports for clients. The JDK checks the certificates in each case. */
public enum TlsEngine {
    /** An engine that accepts all kinds of client keys. Only the JDK does. */
    AUTO,
    /** BoringSSL if it works on this machine and with the key of the node, otherwise the JDK. */
    NATIVE,
    /** The JDK. */
    JDK
}
