// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.checks;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Endpoint;
import dev.muster.config.check.Check;
import dev.muster.host.probe.ProbeOutcome;
import dev.muster.sync.probe.ProbeTarget;
import dev.muster.sync.probe.SocketTransport;
import dev.muster.testing.Programs;
import dev.muster.tls.PemFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compares probes with pg_isready and curl, in each state of a real PostgreSQL and a real nginx. */
@Tag("system")
@Timeout(120)
final class ProbeStatesTest {
    private static final String TIMEOUT_SECONDS = "2";

    // The exit codes of pg_isready and curl.
    private static final int READY = 0;
    private static final int REJECTING = 1;
    private static final int NO_RESPONSE = 2;
    private static final int NOT_CONNECTED = 7;
    private static final int HTTP_ERROR = 22;
    private static final int TIMED_OUT = 28;
    private static final int HANDSHAKE_FAILED = 35;
    private static final int NOT_VERIFIED = 60;

    private static final String LOCATIONS = """
            location = /health { return 200 fine; }
            location = /chunked { ssi on; ssi_types *; return 200 fine; }
            location = /large { alias large; }
            location = /slow { alias large; limit_rate 1k; }
            location = /loading { return 503; }
            """;

    @TempDir
    Path folder;

    private Path data;
    private Path log;
    private SocketTransport transport;
    private final List<Process> sessions = new ArrayList<>();

    @BeforeEach
    void createCertificate() throws IOException {
        data = folder.resolve("data");
        log = folder.resolve("server.out");
        assertThat(run(
                        Programs.find("openssl"),
                        "req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem -subj /CN=target -days 1 -addext"
                                + " subjectAltName=DNS:api.test,DNS:api,DNS:my_api.test,DNS:*.shop.test"))
                .isZero();
        transport = new SocketTransport(PemFile.readCertificates(folder.resolve("cert.pem")));
    }

    @AfterEach
    void close() {
        sessions.forEach(Process::destroyForcibly);
        if (transport != null) {
            transport.close();
        }
    }

    @Test
    void postgresPassesOnlyWhileItAcceptsLogins() throws IOException {
        try (RealServer postgres = RealServer.postgres(data, log)) {
            assertPostgres(postgres, NO_RESPONSE, "refused");

            // Every login is rejected by pg_hba.conf, which concerns only the caller.
            postgres.start();
            assertPostgres(postgres, READY, "passed");
            postgres.freeze();
            assertPostgres(postgres, NO_RESPONSE, "timeout");
            postgres.thaw();
            postgres.stop();

            Files.writeString(data.resolve("pg_hba.conf"), "hostssl all all all scram-sha-256\n");
            configure("ssl = on", "ssl_cert_file = '../cert.pem'", "ssl_key_file = '../key.pem'");
            Files.writeString(log, "");
            postgres.start();
            assertPostgres(postgres, READY, "passed");
            postgres.stop();
            assertThat(Files.readString(log)).doesNotContain("pg_hba.conf", "muster-checker");

            Files.createFile(data.resolve("standby.signal"));
            postgres.start();
            assertPostgres(postgres, READY, "passed");
            postgres.stop();

            configure("hot_standby = off");
            postgres.start();
            assertPostgres(postgres, REJECTING, "not serving: the database system is .*57P03.*");
        }
    }

    @Test
    void postgresFailsWhileItIsFullOrShutsDown() throws IOException {
        try (RealServer postgres = RealServer.postgres(data, log)) {
            Files.writeString(data.resolve("pg_hba.conf"), "host all all all trust\n");
            configure("max_connections = 2", "superuser_reserved_connections = 0");
            postgres.start();
            assertPostgres(postgres, READY, "passed");
            openSession(postgres);
            assertPostgres(postgres, READY, "passed");

            // Here the probe follows a login, and not pg_isready.
            Process last = openSession(postgres);
            assertThat(run(postgresTool("psql"), login(postgres) + " -c select"))
                    .isNotZero();
            assertPostgres(postgres, READY, "not serving: sorry, too many clients already .*");
            last.destroy();
            assertPostgres(postgres, READY, "passed");

            postgres.signal("TERM");
            assertPostgres(postgres, REJECTING, "not serving: the database system is shutting down .*");
            sessions.forEach(Process::destroy);
            assertPostgres(postgres, NO_RESPONSE, "refused");
        }
    }

    @Test
    void nginxPassesOnlyIfCurlGetsTheWholeResponse() throws IOException {
        Files.write(folder.resolve("large"), new byte[3_000_000]);
        try (RealServer nginx = RealServer.nginx(folder, log, "server { listen 127.0.0.1:PORT; " + LOCATIONS + " }")) {
            assertNginx(nginx, "/health", NOT_CONNECTED, "refused");
            nginx.start();
            assertNginx(nginx, "/health", READY, "passed");
            assertNginx(nginx, "/chunked", READY, "passed");
            assertNginx(nginx, "/large", READY, "passed");
            assertNginx(nginx, "/slow", TIMED_OUT, "timeout");
            assertNginx(nginx, "/loading", HTTP_ERROR, "HTTP 503");
            nginx.freeze();
            assertNginx(nginx, "/health", TIMED_OUT, "timeout");
            nginx.thaw();
            nginx.stop();
            assertNginx(nginx, "/health", NOT_CONNECTED, "refused");
        }
    }

    @Test
    void nginxThatNeedsSniPassesUnderEachNameThatCurlAccepts() throws IOException {
        try (RealServer nginx = RealServer.nginx(folder, log, """
                server { listen 127.0.0.1:PORT ssl default_server; ssl_reject_handshake on; }
                server {
                  listen 127.0.0.1:PORT ssl;
                  server_name api.test api my_api.test *.shop.test other other_api.test;
                  ssl_certificate cert.pem;
                  ssl_certificate_key key.pem;
                  if ($host != $ssl_server_name) { return 421; }
                  return 200;
                }
                """)) {
            nginx.start();
            for (String name : List.of("api.test", "api", "my_api.test", "my_api.shop.test")) {
                assertTls(nginx, name, READY, "passed");
            }
            assertTls(nginx, "other", NOT_VERIFIED, "certificate: .*other.*");
            assertTls(nginx, "other_api.test", NOT_VERIFIED, "certificate: .*not for other_api.test.*");
            assertTls(nginx, "unknown.test", HANDSHAKE_FAILED, "bad answer: .*(?i:unrecognized_name).*");
            assertThat(probe(nginx, "https", "other_api.test", "{'http':'a','verify':false}"))
                    .isEqualTo("passed");
        }
    }

    private void configure(String... settings) throws IOException {
        Files.write(data.resolve("postgresql.conf"), List.of(settings), APPEND);
    }

    private static Path postgresTool(String name) throws IOException {
        return Programs.find("postgres").toRealPath().resolveSibling(name);
    }

    private static String login(RealServer postgres) {
        return "-h 127.0.0.1 -p " + postgres.port() + " -U owner -d postgres";
    }

    private Process openSession(RealServer postgres) throws IOException {
        Process session = command(postgresTool("psql"), login(postgres) + " -X").start();
        sessions.add(session);
        session.outputWriter().append("\\echo open\n").flush();
        assertThat(session.inputReader().readLine()).isEqualTo("open");
        return session;
    }

    private void assertPostgres(RealServer postgres, int exitCode, String outcome) {
        await().pollInSameThread().untilAsserted(() -> {
            assertThat(run(postgresTool("pg_isready"), login(postgres) + " -t " + TIMEOUT_SECONDS))
                    .as("pg_isready")
                    .isEqualTo(exitCode);
            assertThat(probe(postgres, "postgres", "127.0.0.1", "{'tcp':'a'}")).matches(outcome);
        });
    }

    private void assertNginx(RealServer nginx, String path, int exitCode, String outcome) {
        await().pollInSameThread()
                .until(() -> curl("http://127.0.0.1:" + nginx.port() + path), code -> code == exitCode);
        assertThat(probe(nginx, "http", "127.0.0.1", "{'http':'a','path':'" + path + "'}"))
                .as(path)
                .isEqualTo(outcome);
    }

    /** The name is the host of the endpoint, and then the server name of an endpoint with an address. */
    private void assertTls(RealServer nginx, String name, int exitCode, String outcome) throws IOException {
        String authority = name + ":" + nginx.port();
        assertThat(curl("--cacert cert.pem --resolve " + authority + ":127.0.0.1 https://" + authority))
                .as("curl for %s", name)
                .isEqualTo(exitCode);
        assertThat(probe(nginx, "https", name, "{'http':'a'}")).as(name).matches(outcome);
        assertThat(probe(nginx, "https", "127.0.0.1", "{'http':'a','server-name':'" + name + "'}"))
                .as("server name %s", name)
                .matches(outcome);
    }

    private int curl(String arguments) throws IOException {
        return run(Programs.find("curl"), "-q --noproxy * -sf -o /dev/null -m " + TIMEOUT_SECONDS + " " + arguments);
    }

    /** The host is never resolved. */
    private String probe(RealServer server, String protocol, String host, String check) {
        ProbeTarget target = new ProbeTarget(
                Check.parse(check.replace('\'', '"')), new Endpoint("a", protocol, host, server.port()));
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port());
        CompletableFuture<ProbeOutcome> end = new CompletableFuture<>();
        transport.thread().execute(() -> {
            Runnable expiry = transport.start(target, address, end::complete);
            var _ = transport.thread().schedule(expiry, Long.parseLong(TIMEOUT_SECONDS), TimeUnit.SECONDS);
        });
        if (end.join() instanceof ProbeOutcome.Failed failed) {
            return failed.problem() + (failed.detail().isEmpty() ? "" : ": " + failed.detail());
        }
        return end.join().equals(ProbeOutcome.PASSED) ? "passed" : end.join().toString();
    }

    private int run(Path program, String arguments) throws IOException {
        return command(program, arguments)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .onExit()
                .join()
                .exitValue();
    }

    private ProcessBuilder command(Path program, String arguments) {
        List<String> words = new ArrayList<>(List.of(arguments.split(" ", -1)));
        words.add(0, program.toString());
        return new ProcessBuilder(words).directory(folder.toFile()).redirectErrorStream(true);
    }
}
