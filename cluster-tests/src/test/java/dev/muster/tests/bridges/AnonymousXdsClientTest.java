// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.bridges;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.cli.InProcessCli;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.ClusterTest.Tls;
import dev.muster.testing.TestCluster;
import dev.muster.tls.TlsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** gRPC for Java presents no certificate to a server of xDS. */
@Tag("system")
@ClusterTest(
        embedded = true,
        nodes = 1,
        tls = Tls.REQUIRED,
        settings = {"xds=on", "xds.anonymous=on"})
final class AnonymousXdsClientTest {
    private static final String PASSWORD = "public";

    @Test
    void javaFindsAServiceThatAnonymousMayRead(TestCluster cluster) throws IOException, GeneralSecurityException {
        CountingInstances instance = cluster.closedWithCluster(new CountingInstances(1));
        cluster.client().register(ServiceInstance.of("orders", "o1").endpoint("grpc", "127.0.0.1", instance.port(0)));
        TlsFiles tls = cluster.tls().orElseThrow();
        Map<String, String> nobody = Map.of(
                "MUSTER_ENDPOINTS",
                cluster.node(1).endpoint(),
                "MUSTER_CACERT",
                tls.authorities().toString());
        String certificate = "--cert=" + tls.certificate().orElseThrow();
        String key = "--key=" + tls.key().orElseThrow();
        run(nobody, "access", "set-role", "xds", "read:default/orders*", certificate, key);
        run(nobody, "access", "grant", "anonymous", "xds", certificate, key);

        ForeignProgram client = XdsPrograms.startJava(
                cluster,
                run(nobody, "xds", "bootstrap"),
                "-Djavax.net.ssl.trustStore=" + trustStore(tls.authorities(), cluster.folder()),
                "-Djavax.net.ssl.trustStorePassword=" + PASSWORD);

        await().atMost(Duration.ofMinutes(2))
                .until(() -> !instance.sharesOfLastCalls(1).isEmpty()
                        || !client.failures().isEmpty());
        assertThat(client.failures()).isEmpty();
        assertThat(InProcessCli.run(nobody, "services", "get", "orders").err()).contains("serves only xDS");
    }

    private static String run(Map<String, String> environment, String... command) {
        InProcessCli.Result result = InProcessCli.run(environment, command);
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.out();
    }

    private static Path trustStore(Path authority, Path folder) throws IOException, GeneralSecurityException {
        Path file = folder.resolve("trusted.p12");
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (InputStream in = Files.newInputStream(authority);
                OutputStream out = Files.newOutputStream(file)) {
            store.setCertificateEntry(
                    "muster", CertificateFactory.getInstance("X.509").generateCertificate(in));
            store.store(out, PASSWORD.toCharArray());
        }
        return file;
    }
}
