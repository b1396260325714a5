// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.internal.v1.IdentifyRequest;
import dev.muster.internal.v1.IdentifyResponse;
import dev.muster.server.config.ServerConfig;
import dev.muster.server.config.ServerConfigLoader;
import dev.muster.server.peer.PeerCalls;
import dev.muster.server.tls.NodeTls;
import dev.muster.support.PortBlock;
import dev.muster.v1.StatusResponse;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole nodes with {@code bootstrap: off} that have lost their data. */
@Tag("system")
final class BootstrapOffTest {
    private static final String ALL_LOST = "no node has the data of the cluster: stop all nodes and restore a backup";

    private final HttpClient http = HttpClient.newHttpClient();
    private final PeerCalls calls = new PeerCalls(NodeTls.of(ServerConfig.Tls.OFF));
    private final PortBlock ports = PortBlock.reserve(3);
    private final Map<Integer, Thread> running = new HashMap<>();
    private int size = 3;
    private int lostFolders;

    @TempDir
    private Path root;

    @AfterEach
    void stopAll() throws InterruptedException {
        for (int node : new ArrayList<>(running.keySet())) {
            stop(node);
        }
        calls.close();
        ports.close();
    }

    @Test
    void singleNodeWaitsAndSaysWhyUntilItIsStartedWithBootstrapOn() throws Exception {
        size = 1;
        try (CapturedLog log = new CapturedLog()) {
            start(0, "off");
            awaitAnswer(0, "/readyz", ALL_LOST);
            await().until(() -> log.containing(ALL_LOST).size() == 1);
        }
        assertThat(data(0).resolve("waiting")).exists();
        assertThatThrownBy(() -> calls.status(address(0)).get()).hasMessageContaining(ALL_LOST);
        assertThat(get(0, "/metrics")).contains("muster_raft_has_leader 0", "muster_ready 0", "muster_build_info");
        IdentifyResponse told =
                calls.identify(address(0), IdentifyRequest.getDefaultInstance()).get();
        assertThat(told.getClusterId()).as("what makes each release wait").isNotEmpty();
        assertThat(told.getMembersList()).isEmpty();

        stop(0);
        start(0, "on");
        awaitReady(0);
        assertThat(data(0).resolve("waiting")).doesNotExist();
    }

    @Test
    void oneNodeWithBootstrapOffKeepsTheOthersFromFounding() throws Exception {
        start(0, "on");
        start(1, "on");
        awaitAnswer(1, "/readyz", "the node is starting");
        start(2, "off");

        awaitAnswer(0, "/readyz", "there is no data on n2; " + ALL_LOST);
        awaitAnswer(1, "/readyz", "there is no data on n2; " + ALL_LOST);
        awaitAnswer(2, "/readyz", "there is no data on this node; " + ALL_LOST);
        assertThat(data(0).resolve("waiting")).doesNotExist();
    }

    @Test
    void nodeRejoinsItsClusterButTwoOfThreeWaitForTheThird() throws Exception {
        for (int node = 0; node < size; node++) {
            start(node, "on");
        }
        String cluster = awaitReady(0).getClusterId();
        awaitReady(1);
        awaitReady(2);

        lose(2);
        start(2, "off");
        assertThat(awaitReady(2).getClusterId()).isEqualTo(cluster);
        assertThat(data(2).resolve("waiting")).doesNotExist();

        stop(0);
        lose(1);
        lose(2);
        start(1, "off");
        start(2, "off");
        awaitAnswer(1, "/readyz", "start or reconnect n0 (" + address(0) + "), which may have the data");

        start(0, "off");
        awaitAnswer(1, "/readyz", "it is not a member yet");
        assertThat(data(0).resolve("waiting")).doesNotExist();
        assertThat(data(1).resolve("waiting")).doesNotExist();
        assertThat(calls.status(address(0)).get().getReady()).isFalse();
    }

    private void start(int node, String bootstrap) {
        String peers = IntStream.range(0, size)
                .mapToObj(each -> "n" + each + "=" + address(each))
                .collect(Collectors.joining(","));
        ServerConfig config = ServerConfigLoader.load(
                        List.of(
                                "--node=n" + node,
                                "--data=" + data(node),
                                "--peers=" + peers,
                                "--bootstrap=" + bootstrap),
                        Map.of())
                .config();
        Thread thread = new Thread(() -> runUntilInterrupted(config));
        running.put(node, thread);
        thread.start();
    }

    private static void runUntilInterrupted(ServerConfig config) {
        try {
            MusterServer server = MusterServer.start(config, (cause, text, why) -> {
                throw new AssertionError(text, why);
            });
            try (server) {
                new CountDownLatch(1).await();
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void stop(int node) throws InterruptedException {
        Thread thread = running.remove(node);
        thread.interrupt();
        thread.join();
    }

    private void lose(int node) throws InterruptedException, IOException {
        stop(node);
        Files.move(data(node), root.resolve("lost" + lostFolders++));
    }

    private StatusResponse awaitReady(int node) {
        return await().atMost(Duration.ofSeconds(Hang.SECONDS))
                .ignoreExceptions()
                .until(() -> calls.status(address(node)).get(), StatusResponse::getReady);
    }

    private void awaitAnswer(int node, String path, String text) {
        await().atMost(Duration.ofSeconds(Hang.SECONDS))
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> assertThat(get(node, path)).contains(text));
    }

    private String get(int node, String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + (ports.port(node) + 2) + path);
        return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString())
                .body();
    }

    private String address(int node) {
        return "127.0.0.1:" + ports.port(node);
    }

    private Path data(int node) {
        return root.resolve("n" + node);
    }
}
