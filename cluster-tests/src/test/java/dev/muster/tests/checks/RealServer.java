// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.checks;

import static org.awaitility.Awaitility.await;

import com.sun.security.auth.module.UnixSystem;
import dev.muster.support.Child;
import dev.muster.support.FreePorts;
import dev.muster.testing.Programs;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** PostgreSQL or nginx on loopback. It ends by itself after some minutes. Not thread-safe. */
final class RealServer implements AutoCloseable {
    private final int port;
    private final Path log;
    private final Child.Builder command;
    private @Nullable Child process;

    private RealServer(int port, Path log, List<String> arguments) {
        this.port = port;
        this.log = log;
        this.command = Child.of(arguments).lifetime(Duration.ofMinutes(5));
    }

    /** Creates a database in an empty folder. Skips the test if the program is missing. */
    static RealServer postgres(Path folder, Path log) throws IOException {
        Path program = Programs.find("postgres").toRealPath();
        int port = FreePorts.next();
        Child.of(withoutRoot(
                        program.resolveSibling("initdb").toString(),
                        "--no-sync",
                        "--no-locale",
                        "--auth=reject",
                        "--username=owner",
                        "--pgdata=" + folder))
                .runOrFail();
        return new RealServer(
                port,
                log,
                withoutRoot(
                        program.toString(),
                        "-D",
                        folder.toString(),
                        "--port=" + port,
                        "--listen_addresses=127.0.0.1",
                        "--unix_socket_directories=",
                        "--fsync=off"));
    }

    /** PostgreSQL does not run as root. In a user namespace it has another id, and can still read the files of the test. */
    private static List<String> withoutRoot(String... arguments) {
        Stream<String> prefix = new UnixSystem().getUid() == 0
                ? Stream.of("unshare", "--map-user=65534", "--map-group=65534")
                : Stream.of();
        return Stream.concat(prefix, Stream.of(arguments)).toList();
    }

    /** Configures a server with the page /health. Skips the test if the program is missing. */
    static RealServer nginx(Path folder, Path log) throws IOException {
        return nginx(folder, log, "server { listen 127.0.0.1:PORT; location = /health { return 200; } }");
    }

    /** Configures these servers, in which PORT stands for the port. */
    static RealServer nginx(Path folder, Path log, String servers) throws IOException {
        Path program = Programs.find("nginx");
        int port = FreePorts.next();
        Path file = Files.writeString(
                folder.resolve("nginx.conf"), """
                daemon off;
                master_process off;
                pid nginx.pid;
                error_log stderr;
                events {}
                http {
                  access_log off;
                  client_body_temp_path t1;
                  proxy_temp_path t2;
                  fastcgi_temp_path t3;
                  uwsgi_temp_path t4;
                  scgi_temp_path t5;
                  %s
                }
                """.formatted(servers.replace("PORT", String.valueOf(port))));
        return new RealServer(
                port, log, List.of(program.toString(), "-e", "stderr", "-p", folder.toString(), "-c", file.toString()));
    }

    int port() {
        return port;
    }

    /** Starts the program, and waits until it listens. */
    void start() {
        process = command.start(log);
        await("the server listens, see " + log)
                .ignoreException(ConnectException.class)
                .untilAsserted(() -> new Socket(InetAddress.getLoopbackAddress(), port).close());
    }

    /** Stops the process that accepts connections. The kernel still completes them. */
    void freeze() {
        signal("STOP");
    }

    void thaw() {
        signal("CONT");
    }

    /** Sends a signal to the process that accepts connections. */
    void signal(String name) {
        Process timeout = Objects.requireNonNull(process).process();
        Child.signal(name, timeout.children().findFirst().orElseThrow().pid());
    }

    /** Ends the program in order, also if it is frozen. */
    void stop() {
        if (process != null) {
            process.stop();
        }
    }

    @Override
    public void close() {
        stop();
    }
}
