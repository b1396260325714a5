// SPDX-License-Identifier: Apache-2.0
/**
 * TLS on the ports of a node. Start here: {@link dev.muster.server.tls.NodeTls}.
 *
 * <p>{@code CertificateGuard} closes a connection whose certificate has expired, which also ends its forwarded calls at
 * a leader of any release.
 *
 * <h2>Native TLS needs a setting</h2>
 *
 * <p>BoringSSL refuses client keys of Ed25519 and P-521, which the JDK accepts. Any CA may have signed such keys, and a
 * node has to choose the engine before it sees the key.
 *
 * <p>Rejected: a switch to the JDK after a failed handshake (the first call fails, and such a client looks like one
 * without a certificate).
 */
@NullMarked
package dev.muster.server.tls;

import org.jspecify.annotations.NullMarked;
