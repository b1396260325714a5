// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.tls;

import java.time.InstantSource;

/**
 * What the TLS connections of the client port or of the HTTP port share. Thread-safe.
 *
 * @param clock decides whether the certificate of a connection has expired
 */
record TlsPort(NodeSslContext context, RefusalLog log, InstantSource clock) {}
