// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uses the HTTP port with curl, as scripts do. */
@ClusterTest(embedded = true)
@Tag("system")
final class HttpTest {
    private static final String INSTANCE = "{\"lease\":%d,\"endpoints\":[{\"name\":\"http\",\"protocol\":\"http\","
            + "\"host\":\"10.0.0.1\",\"port\":80}]}";

    @Test
    void aScriptRegistersAndWatchesWhileTheLeaderIsKilled(TestCluster cluster) throws Exception {
        TestNode leader = cluster.awaitLeader();
        List<TestNode> followers =
                cluster.nodes().stream().filter(node -> node != leader).toList();
        TestNode watched = followers.get(0);
        TestNode other = followers.get(1);
        long lease = curl(other, "POST", "/v1/leases", "{\"ttlMillis\":60000}")
                .get("lease")
                .getAsLong();
        try (Stream events = new Stream(watched, "/v1/services/web")) {
            events.await("event: snapshot");
            curl(leader, "PUT", "/v1/services/web/a", String.format(INSTANCE, lease));
            events.await("event: change");

            leader.kill();
            await().until(() -> renew(other, lease));
            JsonObject registered = curl(watched, "PUT", "/v1/services/web/b", String.format(INSTANCE, lease));
            assertThat(registered.has("incarnation")).as(registered.toString()).isTrue();
            events.await("event: change");
            assertThat(curl(other, "GET", "/v1/services/web", "").getAsJsonArray("instances"))
                    .hasSize(2);

            leader.restart();
            leader.awaitReady();
            curl(leader, "DELETE", "/v1/services/web/a", "");
            assertThat(events.await("event: change")).contains("\"removed\":[\"a\"]");
        }
    }

    /** Fails while there is no leader. Nothing was executed then, so it can be repeated. */
    private static boolean renew(TestNode node, long lease) throws IOException, InterruptedException {
        JsonObject answer = curl(node, "POST", "/v1/leases/" + lease + "/keep-alive", "");
        if (answer.has("code")) {
            assertThat(answer.get("code").getAsString()).isEqualTo("UNAVAILABLE");
        }
        return !answer.has("code");
    }

    private static JsonObject curl(TestNode node, String method, String path, String body)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("curl", "--silent", "--show-error", "--max-time", "20"));
        command.addAll(List.of("--request", method, url(node, path)));
        if (!body.isEmpty()) {
            command.addAll(List.of("--data", body));
        }
        Process curl = new ProcessBuilder(command).redirectErrorStream(true).start();
        String printed = new String(curl.getInputStream().readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
        assertThat(curl.waitFor()).as(printed).isZero();
        return JsonParser.parseString(printed).getAsJsonObject();
    }

    private static String url(TestNode node, String path) {
        return "http://127.0.0.1:" + (node.port() + 2) + path;
    }

    /** Server-sent events, as curl prints them. */
    private static final class Stream implements AutoCloseable {
        private final Process curl;
        private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

        Stream(TestNode node, String path) throws IOException {
            curl = new ProcessBuilder(
                            "curl", "--silent", "--no-buffer", "-H", "Accept: text/event-stream", url(node, path))
                    .start();
            Thread reader = new Thread(this::read, "events");
            reader.setDaemon(true);
            reader.start();
        }

        private void read() {
            try (BufferedReader reader = curl.inputReader()) {
                reader.lines().forEach(lines::add);
            } catch (IOException | java.io.UncheckedIOException closed) {
                lines.add("closed");
            }
        }

        /** Returns the data of the next event of this type. */
        String await(String type) throws InterruptedException {
            String line = "";
            while (!line.equals(type)) {
                line = lines.poll(20, TimeUnit.SECONDS);
                assertThat(line).isNotNull();
            }
            lines.take();
            return lines.take();
        }

        @Override
        public void close() {
            curl.destroy();
        }
    }
}
