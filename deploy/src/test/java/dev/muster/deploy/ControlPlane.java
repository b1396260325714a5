// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import dev.muster.support.PortBlock;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A real API server and controller manager of Kubernetes on loopback: {@code control-plane.sh}. Thread-safe. */
final class ControlPlane {
    /** The object is gone, or another one has its name now. */
    private static final Set<Integer> OUTDATED = Set.of(404, 409);

    private final PortBlock ports = PortBlock.reserve(1);
    private final String token = UUID.randomUUID().toString();
    private final Process process;
    private final HttpClient http;

    private ControlPlane(Path folder, String... options) throws IOException, GeneralSecurityException {
        String script =
                Path.of("src/test/resources/control-plane.sh").toAbsolutePath().toString();
        Path log = folder.resolve("log");
        List<String> command = new ArrayList<>(List.of(script, Integer.toString(port()), token));
        command.addAll(List.of(options));
        process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectError(log.toFile())
                .start();
        assertThat(process.inputReader().readLine()).as(Files.readString(log)).isEqualTo("ready");
        http = HttpClient.newBuilder()
                .sslContext(trusting(folder.resolve("certs/apiserver.crt")))
                .build();
    }

    /** Starts the programs with their files in a folder, and further options for the controller manager. Skips the test if one is missing. */
    static ControlPlane start(Path folder, String... options) throws IOException, GeneralSecurityException {
        List.of("etcd", "kube-apiserver", "kube-controller-manager", "kubectl", "openssl")
                .forEach(Programs::require);
        return new ControlPlane(folder, options);
    }

    private static SSLContext trusting(Path file) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (InputStream in = Files.newInputStream(file)) {
            for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                store.setCertificateEntry("certificate-" + store.size(), each);
            }
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    /** Sends a request for a path below {@code /api/v1/namespaces/}. It may concern an object that is gone. */
    JsonElement send(String method, String path, String json) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("https://127.0.0.1:" + ports.port(0) + "/api/v1/namespaces/" + path))
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
                .method(method, BodyPublishers.ofString(json))
                .timeout(Duration.ofMinutes(1))
                .build();
        HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
        if (response.statusCode() >= 300 && !OUTDATED.contains(response.statusCode())) {
            throw new IOException(method + " " + path + ": " + response.body());
        }
        return JsonParser.parseString(response.body());
    }

    int port() {
        return ports.port(0);
    }

    void killApiServer() throws IOException {
        order("kill");
    }

    void startApiServer() throws IOException {
        order("start");
    }

    private synchronized void order(String line) throws IOException {
        process.outputWriter().append(line).append('\n').flush();
        assertThat(process.inputReader().readLine()).isEqualTo("ready");
    }

    void stop() throws IOException, InterruptedException {
        process.getOutputStream().close();
        process.waitFor();
        ports.close();
    }
}
