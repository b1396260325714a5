// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.probe;

import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * What a probe asks. Immutable.
 *
 * @param authority the host and the port, as the request names them
 * @param resource the path and query for HTTP, and the name of the service for gRPC
 * @param tls null for plaintext
 */
public record ProbeRequest(
        Sender sender,
        Protocol protocol,
        String authority,
        String resource,
        @Nullable Tls tls) {
    /** What the probe speaks. */
    public enum Protocol {
        TCP,
        POSTGRES,
        HTTP,
        GRPC
    }

    /** A keeper asks whether a process needs a restart, so it accepts more than a checker: redirects, and a truncated status line. */
    public enum Sender {
        KEEPER,
        CHECKER
    }

    /** Creates the engine for one connection, in client mode. */
    public interface Tls {
        SSLEngine newEngine(ByteBufAllocator allocator) throws SSLException, GeneralSecurityException;
    }

    String userAgent() {
        return sender == Sender.KEEPER ? "muster-keeper" : "muster-checker";
    }
}
