// SPDX-License-Identifier: Apache-2.0
package dev.muster.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.junit.MusterExtension;
import java.io.File;
import java.io.IOException;
import java.net.BindException;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the examples with a registry of the test. */
@DisabledOnOs(OS.WINDOWS)
@Tag("long")
final class RunIT {
    private static final Duration MAX_START = Duration.ofMinutes(3);
    private static final int FIRST_PORT = 32_100;
    private static final int LAST_PORT = 32_399;

    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    @Test
    void aRequestPassesThroughAllServicesUntilTheyAreStopped() throws Exception {
        int port = freePort();
        ProcessBuilder command = new ProcessBuilder("./run.sh", String.valueOf(port))
                .redirectErrorStream(true)
                .redirectOutput(new File("target/run.log"));
        command.environment().put("MUSTER_ENDPOINTS", muster.endpoint());
        command.environment().put("JAVA_HOME", System.getProperty("java.home"));
        command.environment().put("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        Process script = command.start();
        List<ProcessHandle> services = List.of();
        try {
            await("an answer, see target/run.log")
                    .atMost(MAX_START)
                    .ignoreExceptions()
                    .until(() -> get("http://127.0.0.1:" + port), "Your order: books for 15 euros"::equals);
            services = script.descendants().toList();
            assertThat(services).hasSize(3);
        } finally {
            script.destroy();
        }

        assertThat(script.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThat(services).noneMatch(ProcessHandle::isAlive);
    }

    private static String get(String address) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address)).build();
        return HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).body();
    }

    /** Returns a port below those that the kernel assigns, so that no other socket gets it before it is used. */
    private static int freePort() throws IOException {
        for (int attempt = 0; attempt < 100; attempt++) {
            int port = ThreadLocalRandom.current().nextInt(FIRST_PORT, LAST_PORT + 1);
            try (ServerSocket free = new ServerSocket(port)) {
                return free.getLocalPort();
            } catch (BindException inUse) {
                // Another one may be free.
            }
        }
        throw new IOException("no free port from " + FIRST_PORT + " to " + LAST_PORT);
    }
}
