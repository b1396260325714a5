// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Child;
import dev.muster.support.FreePorts;
import dev.muster.support.Jvm;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose host name has an underscore, as Docker Compose makes them. */
@Tag("system")
final class UnderscoreHostTest {
    private static final String HOST = "app_muster_1";
    private static final int HTTP_OFFSET = 2;

    @TempDir
    private Path folder;

    /** Runs in a separate JVM that resolves names with a hosts file. */
    @Test
    void nodeServesAndReachesItself() throws Exception {
        Files.writeString(folder.resolve("hosts"), "127.0.0.1 " + HOST + "\n");
        int port = FreePorts.forNodes(1);
        List<String> command = Jvm.command(
                List.of("-Djdk.net.hosts.file=" + folder.resolve("hosts")),
                Main.class,
                "--node=n1",
                "--peers=n1=" + HOST + ":" + port,
                "--insecure=true",
                "--data=" + folder.resolve("data"));
        try (Child node = Child.of(command).start(folder.resolve("log"))) {
            HttpRequest request = HttpRequest.newBuilder(
                            URI.create("http://127.0.0.1:" + (port + HTTP_OFFSET) + "/v1/cluster"))
                    .build();
            HttpClient client = HttpClient.newHttpClient();
            String cluster = await("the node serves and reaches itself")
                    .atMost(Duration.ofMinutes(2))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> client.send(request, BodyHandlers.ofString()), UnderscoreHostTest::hasStatus)
                    .body();

            assertThat(cluster)
                    .contains("\"address\":\"" + HOST + ":" + port + "\"", "\"status\":")
                    .doesNotContain("\"problem\"");
            assertThat(node.output()).doesNotContain("Exception", "ERROR");
        }
    }

    /** The node waits only a second for its own status, and the first call of a new JVM can take longer. */
    private static boolean hasStatus(HttpResponse<String> answer) {
        return answer.statusCode() == 200 && answer.body().contains("\"status\":");
    }
}
