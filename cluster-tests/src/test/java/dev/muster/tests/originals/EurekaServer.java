// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.originals;

import static org.awaitility.Awaitility.await;

import dev.muster.support.Child;
import dev.muster.support.FreePorts;
import dev.muster.support.Jvm;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** The Eureka server of Spring Cloud, on loopback. It has no peers, and resolves no names. */
final class EurekaServer implements AutoCloseable {
    private static final Path BUILT = Path.of("..", "benchmarks", "eureka", "target");
    private static final Duration LIFETIME = Duration.ofMinutes(10);

    private final URI address;
    private final Path log;
    private final Child process;

    /** Starts the server, and does not wait for it. */
    EurekaServer(Path folder) throws IOException {
        address = URI.create("http://127.0.0.1:" + FreePorts.next());
        log = folder.resolve("eureka.log");
        process = Child.of(
                        Jvm.JAVA,
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Djdk.net.hosts.file=" + Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n"),
                        "-cp",
                        BUILT.resolve("classes")
                                + File.pathSeparator
                                + Files.readString(BUILT.resolve("run.classpath")),
                        "dev.muster.bench.eureka.server.EurekaNode",
                        "--server.address=" + address.getHost(),
                        "--server.port=" + address.getPort(),
                        "--eureka.client.register-with-eureka=false",
                        "--eureka.client.fetch-registry=false",
                        "--eureka.client.service-url.defaultZone=" + address + "/eureka/",
                        "--eureka.server.my-url=" + address + "/eureka/",
                        // Each change is visible at once.
                        "--eureka.server.use-read-only-response-cache=false",
                        "--eureka.server.enable-self-preservation=false",
                        "--eureka.server.eviction-interval-timer-in-ms=500")
                .lifetime(LIFETIME)
                .start(log);
    }

    /** Returns the address when the server answers. */
    URI awaitReady() {
        await("Eureka answers, see " + log)
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(200))
                .failFast("Eureka has ended, see " + log, () -> !process.isAlive())
                .ignoreException(UncheckedIOException.class)
                .until(() -> Request.of("GET", "/eureka/apps").sendTo(address).status() == 200);
        return address;
    }

    @Override
    public void close() {
        process.stop();
    }
}
