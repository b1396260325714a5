// SPDX-License-Identifier: Apache-2.0
package dev.muster.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.junit.MusterExtension;
import dev.muster.support.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the examples with a registry of the test. */
@DisabledOnOs(OS.WINDOWS)
@Tag("system")
final class RunIT {
    private static final Duration MAX_START = Duration.ofMinutes(3);

    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    @Test
    void aRequestPassesThroughAllServicesUntilTheyAreStopped() throws Exception {
        int port = FreePorts.next();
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
                    .pollInterval(Duration.ofMillis(200))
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
}
