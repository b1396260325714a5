// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.server.config.ServerConfig;
import dev.muster.server.config.ServerConfigLoader;
import dev.muster.server.storage.DiskSpace;
import dev.muster.support.PortBlock;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The probes of a node that starts on a full disk. A failed liveness probe would restart it again and again. */
@Tag("system")
final class WaitForDiskSpaceTest {
    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    private Path data;

    @Test
    void nodeIsAliveWhileItWaitsAndReadyAtTheSamePortAfterwards() throws Exception {
        ExecutorService starter = Executors.newSingleThreadExecutor();
        try (PortBlock ports = PortBlock.reserve(2)) {
            int monitoring = ports.port(1);
            ServerConfig config = ServerConfigLoader.load(
                            List.of(
                                    "--node=n1",
                                    "--data=" + data,
                                    "--peers=n1=127.0.0.1:" + ports.port(0),
                                    "--http.monitoring=127.0.0.1:" + monitoring),
                            Map.of())
                    .config();
            AtomicLong free = new AtomicLong();
            DiskSpace space = new DiskSpace(data, config.diskReserve(), free::get);
            Future<MusterServer> start = starter.submit(() -> MusterServer.start(config, space, (cause, text, why) -> {
                throw new AssertionError(text, why);
            }));

            awaitSuccess(monitoring, "/livez");
            HttpResponse<String> waiting = get(monitoring, "/readyz");
            assertThat(waiting.statusCode()).isEqualTo(503);
            assertThat(waiting.body()).startsWith("[-]disk: 0 MiB are free on the disk of " + data);

            free.set(Long.MAX_VALUE);
            MusterServer server = start.get();
            try (server) {
                awaitSuccess(monitoring, "/readyz");
            }
            assertThatThrownBy(() -> get(monitoring, "/livez")).isInstanceOf(IOException.class);
        } finally {
            starter.shutdownNow();
        }
    }

    private void awaitSuccess(int port, String path) {
        await(path)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> get(port, path).statusCode() == 200);
    }

    private HttpResponse<String> get(int port, String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + port + path);
        return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    }
}
