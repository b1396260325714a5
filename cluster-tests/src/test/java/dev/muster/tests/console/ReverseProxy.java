// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.console;

import dev.muster.support.Child;
import dev.muster.testing.Programs;
import dev.muster.testing.TestCluster;
import dev.muster.tls.authority.Subject;
import dev.muster.tls.authority.TlsFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** A process of nginx, HAProxy or Caddy in front of the first node of a cluster. */
final class ReverseProxy implements AutoCloseable {
    private static final Path EXAMPLES = Path.of("..", "docs/examples");
    private static final Duration LIFETIME = Duration.ofMinutes(3);

    private final Child process;
    private final int port;

    private ReverseProxy(Child process, int port) {
        this.process = process;
        this.port = port;
    }

    /** Returns a URL of the proxy, with its public name. */
    String url(String scheme, String path) {
        return scheme + "://" + Browser.PROXY_HOST + ":" + port + path;
    }

    /** Returns the configuration for this program in the manual. */
    static String documented(String program) throws IOException {
        return Files.readString(EXAMPLES.resolve(program + ".conf"));
    }

    /**
     * Starts a program with this configuration, but with the addresses of the cluster and a new certificate. It listens on the
     * spare port of the cluster. Skips the test if the program is not on the path.
     */
    static ReverseProxy start(String program, String configuration, TestCluster cluster) throws IOException {
        String path = Programs.find(program).toString();
        Path folder = Files.createTempDirectory(cluster.folder(), program);
        certificate(folder);
        String server = configuration
                .replaceAll(
                        "10\\.0\\.0\\.[12]:7442",
                        "127.0.0.1:" + (cluster.node(1).port() + 2))
                .replace("/etc/ssl", folder.toAbsolutePath().toString())
                .replaceAll("\\b443\\b", String.valueOf(cluster.sparePort()));
        Path file = folder.resolve("configuration");
        List<String> command = switch (program) {
            case "nginx" -> {
                Files.writeString(file, """
                    daemon off;
                    pid nginx.pid;
                    error_log stderr;
                    events {}
                    http {
                        access_log off;
                        client_body_temp_path body;
                        proxy_temp_path proxy;
                        fastcgi_temp_path fastcgi;
                        uwsgi_temp_path uwsgi;
                        scgi_temp_path scgi;
                        %s
                    }
                    """.formatted(server));
                yield List.of(
                        path,
                        "-e",
                        "stderr",
                        "-p",
                        folder.toString(),
                        "-c",
                        file.toAbsolutePath().toString());
            }
            case "haproxy" -> {
                Files.writeString(file, server);
                yield List.of(path, "-db", "-f", file.toString());
            }
            case "caddy" -> {
                Files.writeString(file, "{\nadmin off\nauto_https disable_redirects\n}\n" + server);
                yield List.of(path, "run", "--adapter", "caddyfile", "--config", file.toString());
            }
            default -> throw new IllegalArgumentException(program);
        };
        // Caddy writes into the home folder.
        Child process = Child.of(command)
                .with(Map.of("HOME", folder.toAbsolutePath().toString()))
                .lifetime(LIFETIME)
                .start(folder.resolve("log"));
        return new ReverseProxy(process, cluster.sparePort());
    }

    private static void certificate(Path folder) throws IOException {
        new TlsFolder(folder)
                .create(
                        List.of(Subject.node("registry", List.of(Browser.PROXY_HOST))),
                        Instant.now(),
                        Duration.ofDays(1));
        Files.writeString(
                folder.resolve("registry-both.pem"),
                Files.readString(folder.resolve("registry.pem"))
                        + Files.readString(folder.resolve("registry-key.pem")));
    }

    /** Ends the program at once. On request, it would wait until the browser closes its event stream. */
    @Override
    public void close() {
        process.close();
    }
}
