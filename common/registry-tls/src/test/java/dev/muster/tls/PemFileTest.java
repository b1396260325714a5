// SPDX-License-Identifier: Apache-2.0
package dev.muster.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.tls.authority.Subject;
import dev.muster.tls.authority.TlsFolder;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PemFileTest {
    private static final Path KEYS = Path.of("src", "test", "resources", "keys");

    @TempDir
    private Path folder;

    private Path authority;
    private Path certificate;
    private Path key;

    @BeforeEach
    void createCertificate() throws IOException {
        new TlsFolder(folder).create(List.of(Subject.client("orders")), Instant.now(), Duration.ofDays(1));
        authority = folder.resolve("ca.pem");
        certificate = folder.resolve("orders.pem");
        key = folder.resolve("orders-key.pem");
    }

    @Test
    void certificatesAndKeyCanBeInOneFileInAnyOrder() throws IOException {
        List<X509Certificate> chain = List.of(read(certificate), read(authority));
        for (List<Path> order : List.of(List.of(certificate, authority, key), List.of(key, certificate, authority))) {
            Path all = folder.resolve("all.pem");
            Files.writeString(all, "\uFEFFsubject=orders\r\n");
            for (Path file : order) {
                Files.writeString(all, Files.readString(all) + Files.readString(file));
            }

            assertThat(PemFile.readCertificates(all)).isEqualTo(chain);
            assertThat(PemFile.readKey(all, chain.get(0))).isEqualTo(PemFile.readKey(key, chain.get(0)));
        }
    }

    @Test
    void certificateCanBeBinary() throws IOException, CertificateEncodingException {
        Path binary =
                Files.write(folder.resolve("orders.der"), read(certificate).getEncoded());

        assertThat(PemFile.readCertificates(binary)).containsExactly(read(certificate));
    }

    @ParameterizedTest
    @CsvSource({"RSA,2048", "RSA,4096", "EC,256", "EC,384", "EC,521"})
    void keyCanHaveTheFormatOfItsAlgorithm(String algorithm, int bits) throws Exception {
        KeyPair pair = keyPair(algorithm, bits);

        Files.writeString(key, "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n");
        Files.writeString(key, traditional(pair.getPrivate()), StandardOpenOption.APPEND);

        assertThat(key).content().contains("-----BEGIN " + algorithm + " PRIVATE KEY-----");
        assertThat(PemFile.readKey(key, selfSigned(pair))).isEqualTo(pair.getPrivate());
    }

    @Test
    void keyOfAnotherCertificateIsRejectedInEachFormat() throws Exception {
        for (KeyPair other : List.of(keyPair("EC", 256), keyPair("EC", 384), keyPair("RSA", 2048))) {
            Files.writeString(key, traditional(other.getPrivate()));

            assertThatThrownBy(() -> PemFile.readKey(key, read(certificate)))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(key.toString())
                    .hasMessageContaining("certificate");
        }
    }

    @Test
    void keyWithPasswordIsRejectedWithTheCommandThatRemovesIt() throws Exception {
        X509Certificate owner = read(certificate);
        String pkcs8 = """
                -----BEGIN ENCRYPTED PRIVATE KEY-----
                MIH=
                -----END ENCRYPTED PRIVATE KEY-----
                """;
        String sec1 = """
                -----BEGIN EC PRIVATE KEY-----
                Proc-Type: 4,ENCRYPTED
                DEK-Info: AES-256-CBC,00

                MIH=
                -----END EC PRIVATE KEY-----
                """;
        for (String encrypted : List.of(pkcs8, sec1)) {
            Files.writeString(key, encrypted);

            assertThatThrownBy(() -> PemFile.readKey(key, owner))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("password")
                    .hasMessageContaining("openssl pkcs8 -topk8 -nocrypt");
        }
    }

    /** RSA keys are stored, because generating one takes seconds. */
    private static KeyPair keyPair(String algorithm, int bits) throws GeneralSecurityException, IOException {
        return algorithm.equals("RSA") ? stored("test-key-rsa-" + bits + ".pem") : generate(algorithm, bits);
    }

    private static KeyPair stored(String name) throws IOException {
        try (PEMParser file = new PEMParser(Files.newBufferedReader(KEYS.resolve(name)))) {
            return new JcaPEMKeyConverter().getKeyPair((PEMKeyPair) file.readObject());
        }
    }

    private static KeyPair generate(String algorithm, int bits) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        return generator.generateKeyPair();
    }

    /** Writes a key as "openssl genrsa -traditional" and "openssl ecparam -genkey" do. */
    private static String traditional(PrivateKey key) throws IOException {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            writer.writeObject(key);
        }
        return text.toString();
    }

    private static X509Certificate selfSigned(KeyPair pair) throws GeneralSecurityException, OperatorCreationException {
        X500Name name = new X500Name("CN=orders");
        Date now = Date.from(Instant.now());
        String algorithm = pair.getPrivate().getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA";
        return new JcaX509CertificateConverter()
                .getCertificate(new JcaX509v3CertificateBuilder(name, BigInteger.ONE, now, now, name, pair.getPublic())
                        .build(new JcaContentSignerBuilder(algorithm).build(pair.getPrivate())));
    }

    private static X509Certificate read(Path file) throws IOException {
        return PemFile.readCertificates(file).get(0);
    }
}
