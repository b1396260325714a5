// SPDX-License-Identifier: Apache-2.0
package dev.muster.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.muster.support.fuzz.Fuzz;
import dev.muster.support.fuzz.FuzzTarget;
import dev.muster.support.fuzz.Parser;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Certificates and private keys, as PEM and as the DER within. */
final class PemFuzzTest implements FuzzTarget {
    private static final Path NAME = Path.of("test.pem");

    @Test
    void eachInputGivesAResultOrARefusal() throws Exception {
        Fuzz.run(this);
    }

    @Override
    public List<Parser> parsers() throws IOException, GeneralSecurityException {
        String pem;
        try (InputStream resource = getClass().getResourceAsStream("/keys/test-key-ec-with-certificate.pem")) {
            pem = new String(resource.readAllBytes(), ISO_8859_1);
        }
        X509Certificate certificate =
                PemFile.certificates(NAME, pem.getBytes(ISO_8859_1)).get(0);
        byte[] pkcs8 = PemFile.key(NAME, pem, certificate).getEncoded();
        byte[] sec1 = Base64.getMimeDecoder().decode(pem.split("-----(BEGIN|END) EC PRIVATE KEY-----", -1)[1]);
        return List.of(
                Parser.ofBytes("pair", PemFuzzTest::readPair)
                        .refusingWith(IOException.class)
                        .samples(pem),
                Parser.ofBytes("certificate", der -> {
                            X509Certificate read =
                                    PemFile.certificates(NAME, der).get(0);
                            return Pkcs8.wrap(sec1, read.getPublicKey()).length > 0;
                        })
                        .refusingWith(IOException.class)
                        .sample(certificate.getEncoded()),
                key("pkcs8", "PRIVATE KEY", certificate).sample(pkcs8),
                key("sec1", "EC PRIVATE KEY", certificate).sample(sec1));
    }

    private static boolean readPair(byte[] pem) throws IOException {
        X509Certificate certificate = PemFile.certificates(NAME, pem).get(0);
        return !PemFile.key(NAME, new String(pem, ISO_8859_1), certificate).isDestroyed();
    }

    private static Parser key(String name, String type, X509Certificate certificate) {
        return Parser.ofBytes(name, der -> {
                    String pem = "-----BEGIN " + type + "-----\n"
                            + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + type + "-----\n";
                    return !PemFile.key(NAME, pem, certificate).isDestroyed();
                })
                .refusingWith(IOException.class);
    }
}
