// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import dev.muster.support.Child;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;

/** Writes a certificate and its private key as PEM files. Keytool of the JDK creates them. */
final class PemCertificate {
    private static final String PASSWORD = "changeit";

    private PemCertificate() {}

    static void create(Path certificate, Path key) throws IOException, GeneralSecurityException {
        Path store = certificate.resolveSibling("store.p12");
        Child.of(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-genkeypair",
                        "-keystore",
                        store.toString(),
                        "-storepass",
                        PASSWORD,
                        "-storetype",
                        "PKCS12",
                        "-alias",
                        "server",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=localhost")
                .runOrFail();
        KeyStore entries = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(store)) {
            entries.load(in, PASSWORD.toCharArray());
        }
        write(certificate, "CERTIFICATE", entries.getCertificate("server").getEncoded());
        write(
                key,
                "PRIVATE KEY",
                entries.getKey("server", PASSWORD.toCharArray()).getEncoded());
    }

    private static void write(Path file, String type, byte[] content) throws IOException {
        String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        Files.writeString(
                file,
                "-----BEGIN " + type + "-----\n" + lines + "\n-----END " + type + "-----\n",
                StandardCharsets.US_ASCII);
    }
}
