// SPDX-License-Identifier: Apache-2.0
package dev.muster.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.tls.authority.Subject;
import dev.muster.tls.authority.TlsFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReloadingTlsTest {
    private static final Duration DAY = Duration.ofDays(1);

    private final AtomicLong nanos = new AtomicLong();

    @TempDir
    private Path temporary;

    private Path used;

    @BeforeEach
    void createCertificates() throws IOException {
        used = issue("used", "n1");
    }

    @Test
    void renewedFilesAreUsedAfterAFewSeconds() throws IOException {
        ReloadingTls tls = load();
        X509Certificate old = tls.current().chain().get(0);
        new TlsFolder(used).renew(Instant.now(), DAY);

        assertThat(tls.current().chain()).containsExactly(old);
        passSeconds(5);

        assertThat(tls.current().chain())
                .containsExactlyElementsOf(PemFile.readCertificates(used.resolve("n1.pem")))
                .doesNotContain(old);
    }

    @Test
    void credentialsStayTheSameObjectWhileTheFilesDo() throws IOException {
        ReloadingTls tls = load();
        TlsCredentials first = tls.current();
        passSeconds(60);

        assertThat(tls.current()).isSameAs(first);
    }

    @Test
    void anAdditionalAuthorityIsTrustedAlthoughOnlyItsFileChanged() throws IOException, CertificateException {
        ReloadingTls tls = load();
        Path other = issue("other", "n2");
        X509Certificate[] stranger =
                PemFile.readCertificates(other.resolve("n2.pem")).toArray(X509Certificate[]::new);
        assertThatThrownBy(() -> tls.current().trust().checkServerTrusted(stranger, "UNKNOWN"))
                .isInstanceOf(CertificateException.class);

        Files.writeString(
                used.resolve("ca.pem"),
                Files.readString(used.resolve("ca.pem")) + Files.readString(other.resolve("ca.pem")));
        passSeconds(5);

        tls.current().trust().checkServerTrusted(stranger, "UNKNOWN");
        tls.current().trust().checkServerTrusted(own(tls), "UNKNOWN");
    }

    @Test
    void unusableFilesKeepTheOldCertificateUntilTheyAreComplete() throws IOException {
        ReloadingTls tls = load();
        TlsCredentials old = tls.current();
        Path renewed = temporary.resolve("renewed");
        Files.createDirectory(renewed);
        for (String file : List.of("ca.pem", "ca-key.pem", "n1.pem", "n1-key.pem")) {
            Files.copy(used.resolve(file), renewed.resolve(file));
        }
        new TlsFolder(renewed).renew(Instant.now(), DAY);

        replace(renewed, "n1-key.pem");
        passSeconds(5);
        assertThat(tls.current()).isSameAs(old);

        replace(renewed, "n1.pem");
        passSeconds(5);
        assertThat(tls.current().chain()).isNotEqualTo(old.chain());

        TlsCredentials newest = tls.current();
        Files.delete(used.resolve("n1.pem"));
        passSeconds(5);
        assertThat(tls.current()).isSameAs(newest);
    }

    @Test
    void aNodeRejectsFilesThatOtherNodesWouldReject() throws IOException {
        TlsFolder folder = new TlsFolder(used);
        folder.add(List.of(Subject.client("orders")), Instant.now(), DAY);
        folder.add(List.of(Subject.node("old", List.of("old"))), Instant.now().minus(DAY.multipliedBy(3)), DAY);
        Path other = issue("other", "n2");

        assertThatThrownBy(() -> TlsCredentials.loadNode(files(used, "orders")))
                .hasMessageContaining("orders.pem: does not identify a node");
        assertThatThrownBy(() -> TlsCredentials.loadNode(files(used, "old")))
                .hasMessageContaining("old.pem: other nodes would reject it");
        assertThatThrownBy(() -> TlsCredentials.loadNode(
                        TlsFiles.of(used.resolve("ca.pem"), other.resolve("n2.pem"), other.resolve("n2-key.pem"))))
                .hasMessageContaining("n2.pem: other nodes would reject it");
        assertThatThrownBy(() -> TlsCredentials.loadNode(
                        TlsFiles.of(used.resolve("ca.pem"), used.resolve("n1.pem"), other.resolve("n2-key.pem"))))
                .hasMessageContaining("n2-key.pem: the private key of another certificate");
    }

    private ReloadingTls load() throws IOException {
        return new ReloadingTls(files(used, "n1"), TlsCredentials::loadNode, nanos::get);
    }

    private void passSeconds(int seconds) {
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
    }

    private void replace(Path from, String file) throws IOException {
        Files.copy(from.resolve(file), used.resolve(file), StandardCopyOption.REPLACE_EXISTING);
    }

    private static X509Certificate[] own(ReloadingTls tls) {
        return tls.current().chain().toArray(X509Certificate[]::new);
    }

    private static TlsFiles files(Path folder, String name) {
        return TlsFiles.of(folder.resolve("ca.pem"), folder.resolve(name + ".pem"), folder.resolve(name + "-key.pem"));
    }

    private Path issue(String folder, String node) throws IOException {
        Path path = temporary.resolve(folder);
        new TlsFolder(path).create(List.of(Subject.node(node, List.of("localhost"))), Instant.now(), DAY);
        return path;
    }
}
