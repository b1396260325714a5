// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.tls;

import dev.muster.config.node.TlsEngine;
import dev.muster.tls.TlsCredentials;
import io.netty.handler.ssl.OpenSsl;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides whether BoringSSL or the JDK handles the TLS handshakes of clients. BoringSSL needs a fraction of the JDK's
 * CPU time for them. Stateless.
 *
 * <p>BoringSSL does not ask for certificates with keys of Ed25519 or P-521, and Netty cannot change that. A node does
 * not know the keys of its clients in advance: another tool can sign any key, also with the authority of
 * {@code muster tls}. So BoringSSL is used only if the operator sets {@code tls.engine=native}.
 *
 * <p>With either engine, the JDK checks the certificates, and the Raft port uses the JDK.
 */
final class NativeTls {

    private static final Set<Integer> CURVE_BITS = Set.of(256, 384);

    private NativeTls() {}

    /**
     * Returns why the JDK has to handle the handshakes; empty if BoringSSL can. Loads the native library only if all
     * other conditions are met.
     */
    static Optional<String> obstacle(TlsEngine engine, TlsCredentials credentials) {
        if (engine == TlsEngine.JDK) {
            return Optional.of("tls.engine is jdk");
        }
        if (engine == TlsEngine.AUTO) {
            return Optional.of("tls.engine is auto; if all clients have keys of RSA, P-256 or P-384,"
                    + " tls.engine=native makes handshakes faster");
        }
        if (!isSupported(credentials.chain().get(0).getPublicKey())) {
            return Optional.of("the key of this node is not of RSA, P-256 or P-384");
        }
        if (usesMusl()) {
            return Optional.of("BoringSSL needs the GNU C library");
        }
        return OpenSsl.isAvailable()
                ? Optional.empty()
                : Optional.of(
                        "BoringSSL cannot be loaded (expected: Linux on x86-64 or ARM64, and a temporary folder that allows execution)");
    }

    private static boolean isSupported(PublicKey key) {
        return key instanceof ECPublicKey point
                ? CURVE_BITS.contains(point.getParams().getCurve().getField().getFieldSize())
                : key.getAlgorithm().equals("RSA");
    }

    /**
     * Whether this process uses the musl C library, as on Alpine Linux. An attempt to load BoringSSL can then crash the
     * JVM.
     */
    private static boolean usesMusl() {
        try (Stream<String> mappings = Files.lines(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1)) {
            return mappings.anyMatch(mapping -> mapping.contains("/ld-musl-"));
        } catch (IOException notLinux) {
            return false;
        }
    }
}
