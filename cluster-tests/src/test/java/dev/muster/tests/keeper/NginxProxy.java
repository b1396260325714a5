// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.awaitility.Awaitility.await;

import dev.muster.support.FreePorts;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;

/** An nginx process in front of one service. It is the unit {@code nginx} of a keeper. */
final class NginxProxy {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final KeeperHost host;
    private final int port;

    private NginxProxy(KeeperHost host, int port) {
        this.host = host;
        this.port = port;
    }

    /** Writes the configuration and the manifest. Skips the test if there is no nginx on the path. */
    static NginxProxy create(KeeperHost host, String service) {
        return configure(host, service, "error timeout");
    }

    /** Like {@link #create}, but nginx does not hide a failed request by repeating it at another instance. */
    static NginxProxy withoutRetries(KeeperHost host, String service) {
        return configure(host, service, "off");
    }

    private static NginxProxy configure(KeeperHost host, String service, String retriedFailures) {
        Path program = Programs.find("nginx");
        Path folder = host.folder();
        try {
            int port = FreePorts.next();
            Files.createDirectories(folder.resolve("routes"));
            Files.writeString(folder.resolve("nginx.conf"), """
                    daemon off;
                    worker_processes 1;
                    pid %1$s/nginx.pid;
                    error_log stderr;
                    events {}
                    http {
                      access_log off;
                      # A reload ends connections that wait for another request.
                      keepalive_timeout 0;
                      client_body_temp_path %1$s/t1;
                      proxy_temp_path %1$s/t2;
                      fastcgi_temp_path %1$s/t3;
                      uwsgi_temp_path %1$s/t4;
                      scgi_temp_path %1$s/t5;
                      include %1$s/routes/*.conf;
                      server {
                        listen 127.0.0.1:%2$d;
                        location / { proxy_pass http://%3$s; proxy_next_upstream %4$s; }
                      }
                    }
                    """.formatted(folder, port, service, retriedFailures));
            host.manifest("nginx", """
                    kind: technical
                    argv: [%1$s]
                    check: [%1$s, -t]
                    reload: [%1$s, -s, reload]
                    ready: {tcp: '127.0.0.1:%2$d'}
                    restart: {backoff: 100ms, most: 100ms, budget: 1000}
                    routes: {%4$s: {file: '%3$s/routes/edge.conf', endpoint: http}}
                    """.formatted(
                    "%s, -e, stderr, -p, '%s', -c, '%s'".formatted(program, folder, folder.resolve("nginx.conf")),
                    port,
                    folder,
                    service));
            return new NginxProxy(host, port);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the address of the proxy. */
    URI uri() {
        return URI.create("http://127.0.0.1:" + port + "/");
    }

    /** Returns whether the proxy answers a request with status 200. */
    boolean answers() {
        try {
            return HTTP.send(
                                    HttpRequest.newBuilder(uri())
                                            .timeout(Duration.ofSeconds(1))
                                            .build(),
                                    HttpResponse.BodyHandlers.discarding())
                            .statusCode()
                    == 200;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Waits until the proxy routes to an instance. It refuses all requests before it has received routes. */
    void awaitRoutes() {
        await("nginx routes to an instance")
                .atMost(TIMEOUT)
                .until(() -> IntStream.range(0, 20).allMatch(call -> answers()));
    }

    /** Returns the master process that the keeper has recorded. */
    Optional<ProcessHandle> master() {
        return ProcessHandle.of(host.pid("nginx")).filter(ProcessHandle::isAlive);
    }
}
