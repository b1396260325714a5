// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.hash.Hashing;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.memory.MemoryBudget;
import dev.muster.server.replica.Replicas;
import dev.muster.server.rpc.TestNode;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Answers that are longer than a chunk, and than the cache of a node with a tiny heap. */
final class LongAnswersTest {
    private static final int COUNT = 800;
    private static BridgedPort node;

    @BeforeAll
    static void start() throws IOException {
        node = new BridgedPort(TestNode.config().withHeap(1 << 20));
        node.budget().follow(() -> 0);
        for (int i = 0; i < COUNT; i++) {
            Replicas.registered(node.replica(), "big", id(i), 0);
        }
        Replicas.deregistered(node.replica(), "big", id(0));
        node.register("big/" + id(COUNT), ",\"status\":\"down\"");
        node.register("other/a", "");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /** These ids are in order, and cannot be compressed. */
    private static String id(int number) {
        return "%04d-%s".formatted(number, Hashing.sha384().hashInt(number));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/services/big?all=true",
                "/v1/explain/big",
                "/v1/instances?pageSize=1000",
                "/v1/health/service/big",
                "/eureka/apps",
                "/eureka/apps/BIG"
            })
    void aLongAnswerIsCompleteWithAndWithoutCompression(String path) throws IOException {
        String plain = node.send("GET", path, "").body();
        HttpResponse<byte[]> compressed = node.compressed(path);

        assertThat(JsonParser.parseString(plain).toString()).isEqualTo(plain.strip());
        assertThat(Pattern.compile("\\d{4}-\\p{XDigit}{96}")
                        .matcher(plain)
                        .results()
                        .map(id -> id.group())
                        .distinct())
                .containsSequence(IntStream.rangeClosed(1, COUNT)
                        .mapToObj(LongAnswersTest::id)
                        .toList());
        assertThat(compressed.headers().firstValue("content-encoding")).hasValue("gzip");
        assertThat(new GZIPInputStream(new ByteArrayInputStream(compressed.body())))
                .hasContent(plain);
    }

    @Test
    void aLimitOfExplanationsKeepsThoseInTrouble() {
        JsonObject answer = node.json("/v1/explain/big?limit=2").getAsJsonObject();

        assertThat(answer.getAsJsonArray("instances"))
                .extracting(each -> each.getAsJsonObject().get("id").getAsString())
                .containsExactly(id(1), id(COUNT));
        assertThat(answer.get("omitted").getAsInt()).isEqualTo(COUNT - 1);
        assertThat(answer.get("omittedInLookup").getAsInt()).isEqualTo(COUNT - 2);
        assertThat(node.status("GET", "/v1/services/big?limit=2", "")).isEqualTo(400);
    }

    @Test
    void theFirstEventOfAWatchHasTheWholeList() throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
            socket.getOutputStream()
                    .write("GET /v1/services/big HTTP/1.0\r\nHost: localhost\r\nAccept: text/event-stream\r\n\r\n"
                            .getBytes(StandardCharsets.UTF_8));
            String data = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .lines()
                    .filter(line -> line.startsWith("data: "))
                    .findFirst()
                    .orElseThrow();

            assertThat(JsonParser.parseString(data.substring("data: ".length()))
                            .getAsJsonObject()
                            .getAsJsonArray("instances"))
                    .hasSize(COUNT);
        }
    }

    @Test
    void withoutMemoryALongAnswerOrRequestGets429AndAShortOnePasses() {
        MemoryBudget budget = node.budget();
        List<MemoryBudget.Share> others = List.of(
                budget.force(1 << 30),
                budget.force(1 << 30),
                Objects.requireNonNull(budget.forRequest(budget.capacity() / 2)));
        try {
            for (HttpResponse<String> refused : List.of(
                    node.send("GET", "/v1/services/big", ""), node.send("POST", "/v1/batch", " ".repeat(70_000)))) {
                assertThat(refused.statusCode()).isEqualTo(429);
                assertThat(refused.headers().firstValue("retry-after")).hasValue("1");
                assertThat(refused.body()).contains("\"tryAnotherNode\":true");
            }
            assertThat(node.status("GET", "/v1/services/other", "")).isEqualTo(200);
        } finally {
            others.forEach(MemoryBudget.Share::close);
        }

        assertThat(node.status("GET", "/v1/services/big", "")).isEqualTo(200);
        await().until(() -> budget.used() < Chunker.CHUNK_BYTES);
    }
}
