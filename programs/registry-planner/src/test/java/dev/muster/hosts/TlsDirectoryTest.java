// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.hosts.files.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The names of nodes and certificates come from hosts. */
final class TlsDirectoryTest {
    @TempDir
    private Path parent;

    @ParameterizedTest
    @ValueSource(strings = {"ca", "CA", "ca-key", "../outside", "/outside", "./ca"})
    void noNameLeadsToTheKeyOfTheCaOrOutOfTheDirectory(String owner) throws IOException {
        TlsDirectory tls = new TlsDirectory(Files.createDirectory(parent.resolve("tls")));
        for (String file : List.of("ca", "CA", "ca-key", "../outside")) {
            Files.writeString(tls.path().resolve(file + ".pem"), "certificate");
            Files.writeString(tls.path().resolve(file + "-key.pem"), "key");
        }

        assertThatThrownBy(() -> tls.select().with(owner, "keeper"))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining("expected");
    }

    @Test
    void operatorsKeyGoesOnlyToTheHostOfANode() {
        PlannedCluster cluster = new PlannedCluster(new TlsDirectory(parent));
        cluster.seat("alpha", new PlannedCluster.Seat("n1", "alpha:7440"));
        cluster.setCredential("operator");

        assertThatThrownBy(() -> cluster.operatorFor("apps")).hasMessageContaining("the operator's key to apps");
    }

    @Test
    void factsHaveCertificatesAndNoKey() throws IOException {
        String certificate = "A".repeat(70);
        Files.writeString(
                parent.resolve("ca.pem"), Pem.of(certificate) + Pem.of("B").replace("\n", "\r\n"));
        Files.writeString(parent.resolve("n1.pem"), Pem.of("C") + Pem.of("D"));
        Files.writeString(parent.resolve("n1-key.pem"), Pem.of("SECRET"));

        assertThat(new TlsDirectory(parent).facts())
                .containsExactly(
                        "path " + parent,
                        "file ca.pem",
                        "trusted " + certificate,
                        "trusted B",
                        "file n1-key.pem",
                        "file n1.pem",
                        "certificate n1 C");
    }

    @Test
    void missingDirectoryHasTheRealPathOfItsParent() throws IOException {
        Files.createSymbolicLink(parent.resolve("link"), Files.createDirectory(parent.resolve("real")));

        assertThat(TlsDirectory.of(parent + "/link/new/tls").path())
                .isEqualTo(parent.toRealPath().resolve("real/new/tls"));
    }
}
