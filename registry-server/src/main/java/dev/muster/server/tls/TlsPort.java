// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.tls;

import java.time.InstantSource;
import java.util.function.BiConsumer;

/**
 * What the TLS connections of the client port or of the HTTP port share. Thread-safe.
 *
 * @param clock decides whether the certificate of a connection has expired
 * @param clients receives the certificate and the IP address of each client, at its handshake and then once a minute
 */
record TlsPort(
        NodeSslContext context, RefusalLog log, InstantSource clock, BiConsumer<PeerCertificate, String> clients) {}
